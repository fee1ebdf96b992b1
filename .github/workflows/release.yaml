# A tag vX.Y.Z: image for all platforms, chart, command line, lock, plugin for Headlamp, SBOM, licences.
# Only `build` runs code of this repository and of its packages, and it has no right to write.
# The steps of a maintainer are in docs/design/packaging.md#publishing-a-release.
name: release
on:
  push: { tags: ["v*"] }
permissions: {}
# All addresses of the release follow from this (tools/package/addresses.ts).
env:
  RELEASE_REPOSITORY: ${{ github.repository }}
defaults:
  run: { shell: bash }

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.27", cache: false }
      - name: check the tag and the repository
        run: |
          version=$(jq -r .version package.json)
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has version $version. Delete the tag, and tag a commit whose version matches."
            exit 1
          fi
          if [[ $IS_PRIVATE == true ]]; then
            echo "::error::$RELEASE_REPOSITORY is private, but the packages and their provenance link to it. Make it public, and push the tag again."
            exit 1
          fi
        env:
          IS_PRIVATE: ${{ github.event.repository.private }}
      - run: node tools/release/notes.ts >notes.md
      - run: make audit
      - run: node tools/verify.ts generated
      - uses: docker/setup-qemu-action@96fe6ef7f33517b61c61be40b68a1882f3264fb8 # v4.2.0
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
      # The bases as they are today, by digest: dist/release/bases.txt and the label org.opencontainers.image.base.digest tell.
      - id: bases
        run: |
          digest() { docker buildx imagetools inspect "$(sed -n "s/^ARG $1_IMAGE=//p" Dockerfile)" --format '{{.Manifest.Digest}}'; }
          {
            echo "node=$(digest NODE)"
            echo "runtime=$(digest RUNTIME)"
            echo "version=${GITHUB_REF_NAME#v}"
          } >>"$GITHUB_OUTPUT"
      - run: make release
        env:
          NODE_DIGEST: ${{ steps.bases.outputs.node }}
          RUNTIME_DIGEST: ${{ steps.bases.outputs.runtime }}
      - uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        env:
          SOURCE_DATE_EPOCH: 0
        with:
          platforms: linux/amd64,linux/arm64
          provenance: mode=max
          sbom: true
          outputs: type=oci,dest=image.tar,rewrite-timestamp=true
          build-args: |
            VERSION=${{ steps.bases.outputs.version }}
            SOURCE=https://github.com/${{ env.RELEASE_REPOSITORY }}
            REVISION=${{ github.sha }}
            NODE_DIGEST=${{ steps.bases.outputs.node }}
            RUNTIME_DIGEST=${{ steps.bases.outputs.runtime }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          overwrite: true
          path: |
            dist/release
            image.tar
            notes.md

  # ORDER: npm needs a maintainer's preparation, so nothing is pushed until it trusts this workflow with both packages.
  npm:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { id-token: write }
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { name: release }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      # npm trusts this workflow by its OpenID token: no secret is needed. A dry run exchanges that token too, but only warns of a refusal.
      - name: publish the packages that npm lacks
        run: |
          fail() { echo "::error::$*"; exit 1; }
          version=${GITHUB_REF_NAME#v}
          missing=()
          for file in lockedcron-cli lockedcron-lock; do
            name=${file%-cli}
            archive=./dist/release/$file-$version.tgz
            if published=$(npm view "$name@$version" dist.integrity 2>/dev/null) && [[ -n $published ]]; then
              [[ $published == "sha512-$(openssl dgst -sha512 -binary "$archive" | openssl base64 -A)" ]] ||
                fail "$name@$version is already published with other contents, and cannot be replaced. Release a higher version."
              echo "$name@$version is already published."
              continue
            fi
            trial=$(npm publish --ignore-scripts --dry-run --loglevel warn "$archive" 2>&1) ||
              fail "$name@$version cannot be published: $trial"
            [[ $trial != *"requires you to be logged in"* ]] ||
              fail "The registry does not trust this workflow with $name, so this attempt has published nothing." \
                "Create the package and its trusted publisher (docs/design/packaging.md#the-first-release), and re-run the failed jobs."
            missing+=("$archive")
          done
          for archive in "${missing[@]}"; do
            npm publish --ignore-scripts --access public "$archive"
          done

  # The image and the chart in the registry, and the attestations of everything.
  registry:
    needs: npm
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { packages: write, id-token: write, attestations: write }
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { name: release }
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - id: image
        run: |
          name="ghcr.io/${RELEASE_REPOSITORY,,}"
          echo "name=$name" >>"$GITHUB_OUTPUT"
          skopeo copy --all --preserve-digests --digestfile digest \
            oci-archive:image.tar "docker://$name:${GITHUB_REF_NAME#v}"
          echo "digest=$(cat digest)" >>"$GITHUB_OUTPUT"
      - id: chart
        run: |
          charts="ghcr.io/$(dirname "${RELEASE_REPOSITORY,,}")/charts"
          echo "name=$charts/lockedcron" >>"$GITHUB_OUTPUT"
          helm push "dist/release/lockedcron-${GITHUB_REF_NAME#v}.tgz" "oci://$charts" 2>&1 | tee pushed
          echo "digest=$(sed -n 's/^Digest: //p' pushed)" >>"$GITHUB_OUTPUT"
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.chart.outputs.name }}
          subject-digest: ${{ steps.chart.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with: { subject-path: dist/release/* }
      # A new package may be private, and only its settings page changes that.
      - name: check that everyone can pull
        run: |
          for name in "$IMAGE" "$CHART"; do
            if ! skopeo inspect --raw --no-creds "docker://$name:${GITHUB_REF_NAME#v}" >/dev/null; then
              echo "::error::$name cannot be pulled without a login. Make $IMAGE and $CHART public in their package settings on GitHub, and re-run the failed jobs."
              exit 1
            fi
          done
        env:
          IMAGE: ${{ steps.image.outputs.name }}
          CHART: ${{ steps.chart.outputs.name }}

  # dist/release/krew.yaml goes into a pull request of kubernetes-sigs/krew-index, by hand the first time.
  github:
    needs: registry
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { contents: write }
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { name: release }
      # The release stays a draft until it has all files, so a rerun can complete it.
      - run: |
          if ! is_draft=$(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft); then
            gh release create "$GITHUB_REF_NAME" dist/release/* --verify-tag --notes-file notes.md
          elif [[ $is_draft == true ]]; then
            gh release upload "$GITHUB_REF_NAME" dist/release/* --clobber
            gh release edit "$GITHUB_REF_NAME" --draft=false --notes-file notes.md
          fi
        env:
          GH_REPO: ${{ env.RELEASE_REPOSITORY }}
          GH_TOKEN: ${{ github.token }}
