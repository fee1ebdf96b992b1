##@ End to end, on real nodes (root)
.PHONY: e2e
e2e: setup ## the chart installed, broken in every way, removed; ticks are counted (40 minutes)
	@vitest run --project nodes --project e2e test/e2e

.PHONY: e2e-core
e2e-core: setup ## only install, run, kill, upgrade, remove, install again
	@vitest run --project nodes test/e2e/core

.PHONY: e2e-rights
e2e-rights: setup ## a replica without each of its rights, one by one: what it is refused, and what it says (no root)
	@vitest run --project e2e test/e2e/rights

.PHONY: e2e-upgrade
e2e-upgrade: setup ## from each release, by Helm and kubectl; and beside a next version
	@vitest run --project e2e test/e2e/upgrade

KUBERNETES_VERSIONS := 1.30 1.37
.PHONY: e2e-versions
e2e-versions: setup-all ## e2e-core on the oldest and the newest Kubernetes, and the tests of the CRD on the newest; part of make test-all
	@NO_SKIPS=1 node tools/test.ts --all $(addprefix k8s-,$(KUBERNETES_VERSIONS)) api-$(lastword $(KUBERNETES_VERSIONS))

.PHONY: setup-all
setup-all: prerequisites-demo deps
	@NODE_USE_ENV_PROXY=1 node tools/setup.ts all
	@for version in $(KUBERNETES_VERSIONS); do \
	  LOCKEDCRON_KUBERNETES=$$version NODE_USE_ENV_PROXY=1 node tools/setup.ts demo; done

.PHONY: kind-e2e
kind-e2e: prerequisites-tools deps ## e2e-core on kind, for Linux with Docker: [KIND_IMAGE=kindest/node:...]
	@LOCKEDCRON_E2E=kind KIND_IMAGE=$(KIND_IMAGE) vitest run --project nodes test/e2e

.PHONY: kind-demo
kind-demo: deps ## the chart on kind, for machines with Docker; stays until make cluster-down NAME=kind-demo
	@node test/e2e/kind-demo.ts
