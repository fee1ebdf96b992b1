##@ A real Kubernetes for tests, the demo and people (tools/cluster/README.md)
CLUSTER := node tools/cluster/main.ts

.PHONY: cluster-up
cluster-up: prerequisites-tools deps ## start one that stays: [MODE=nodes|simulated|control-plane|kind|existing] [NODES=2] [NAME=dev]
	@$(CLUSTER) up $(if $(MODE),--mode $(MODE)) $(if $(NODES),--nodes $(NODES)) $(if $(NAME),--name $(NAME))

.PHONY: cluster-down
cluster-down: deps ## end it: [NAME=dev], or all: ALL=1
ifeq ($(NAME),kind-demo)
	@node test/e2e/kind-demo.ts --down
else
	@$(if $(and $(ALL),$(wildcard dist/kind-demo.kubeconfig)),node test/e2e/kind-demo.ts --down)
	@$(CLUSTER) down $(if $(ALL),--all,$(if $(NAME),--name $(NAME)))
endif

.PHONY: cluster-status
cluster-status: deps ## which there are, their processes, how to use them
	@$(CLUSTER) status

.PHONY: cluster-tools
cluster-tools: prerequisites-tools deps ## get its binaries into the cache: [TOOLS="kubectl helm"], default all
	@$(CLUSTER) tools $(TOOLS)
