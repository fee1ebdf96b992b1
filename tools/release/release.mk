##@ Image, chart, release
.PHONY: image
image: prerequisites-tools deps ## the operator's image as an archive, by buildah, without a registry: [NAME=...:TAG] [STAGES=offline] [INTO=dev, a cluster]
	@node tools/release/main.ts $(if $(INTO),--into $(INTO)) $(if $(NAME),--name $(NAME)) $(if $(STAGES),--stages $(STAGES))

.PHONY: package
package: deps ## the command line for npm and Krew, the lock for npm, and the plugin for Headlamp, into dist
	@node tools/package/package.ts dist

.PHONY: manifests
manifests: deps ## write deploy/install from the chart
	@node tools/chart/render.ts

.PHONY: release
release: prerequisites-tools deps ## image, chart, command line, lock, plugin for Headlamp, site, SBOM, licences, checksums into dist/release: NODE_DIGEST= RUNTIME_DIGEST= or BASES=stand-ins; [RELEASE_REPOSITORY=OWNER/NAME]
	@node tools/release/release.ts

.PHONY: audit
audit: deps ## known vulnerabilities of the packages, and their signatures, asked of npm's registry (mirrors may not answer)
	@PATH="$(MACHINE_PATH)" npm audit --audit-level=low
	@PATH="$(MACHINE_PATH)" npm audit signatures
