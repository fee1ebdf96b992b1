# The manifest for Krew, the plugin manager of kubectl. `make release` fills in the words in capitals.
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: lockedcron
spec:
  version: vVERSION
  homepage: HOME
  shortDescription: Manage cron Jobs that run exactly once
  description: |
    Shows, starts, suspends and repeats the runs of LockedCronJobs, and converts CronJobs.
    LockedCronJob is an operator that runs each scheduled Job exactly once.
  caveats: |
    This plugin needs Node.js 26 or newer on your PATH.
    On Windows, install its archive with npm instead.
  platforms:
    - selector:
        matchExpressions:
          - { key: os, operator: In, values: [darwin, linux] }
      uri: DOWNLOADS/lockedcron-cli-VERSION.tgz
      sha256: SHA256
      files:
        - { from: package/*, to: . }
      bin: lockedcron.js
