version: 2
# A harmful version is often found within days. So updates wait for a week; fixes of vulnerabilities do not wait.
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
  - package-ecosystem: docker
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
  # Valkey and its exporter in values.yaml. The ecosystem docker skips an image whose `registry` is empty.
  # Run `make generate manifests` on the branch of such an update.
  - package-ecosystem: helm
    directory: /charts/lockedcron
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
  - package-ecosystem: gomod
    directories: [/tools/cluster/tools/*]
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
