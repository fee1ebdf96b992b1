# An import that succeeds in its automatic retry, six reports of which two run at once, and a summary (docs/run-policies.md).
# To see it now, let the import run on request:
#   kubectl apply -f examples/nightly/
#   kubectl patch lcj import --type=merge -p '{"spec": {"schedule": "@manual"}}' --field-manager=lockedcron-kubectl
#   lockedcron trigger import && kubectl get jobs --watch
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: import
spec:
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  # Each night has its own reports, so every job of the pipeline runs for each night, also after an outage.
  concurrencyPolicy: Queue
  retry: { limit: 3, delaySeconds: 5 }
  jobTemplate:
    spec:
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c, 'echo "try $LOCKEDCRON_TRY"; test $LOCKEDCRON_TRY -gt 1']
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: report-sales
spec:
  after: [{ name: import }]
  concurrencyPolicy: Queue
  lock:
    semaphores: [{ name: db, slots: 2 }]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "sales of $LOCKEDCRON_SCHEDULED_TIME"
                  sleep 3 & wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: report-stock
spec:
  after: [{ name: import }]
  concurrencyPolicy: Queue
  lock:
    semaphores: [{ name: db, slots: 2 }]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "stock of $LOCKEDCRON_SCHEDULED_TIME"
                  sleep 3 & wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: report-refunds
spec:
  after: [{ name: import }]
  concurrencyPolicy: Queue
  lock:
    semaphores: [{ name: db, slots: 2 }]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "refunds of $LOCKEDCRON_SCHEDULED_TIME"
                  sleep 3 & wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: report-taxes
spec:
  after: [{ name: import }]
  concurrencyPolicy: Queue
  lock:
    semaphores: [{ name: db, slots: 2 }]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "taxes of $LOCKEDCRON_SCHEDULED_TIME"
                  sleep 3 & wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: report-payouts
spec:
  after: [{ name: import }]
  concurrencyPolicy: Queue
  lock:
    semaphores: [{ name: db, slots: 2 }]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "payouts of $LOCKEDCRON_SCHEDULED_TIME"
                  sleep 3 & wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: report-fees
spec:
  after: [{ name: import }]
  concurrencyPolicy: Queue
  lock:
    semaphores: [{ name: db, slots: 2 }]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "fees of $LOCKEDCRON_SCHEDULED_TIME"
                  sleep 3 & wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: summary
spec:
  after:
    - name: report-sales
    - name: report-stock
    - name: report-refunds
    - name: report-taxes
    - name: report-payouts
    - name: report-fees
  concurrencyPolicy: Queue
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: busybox:1.36
              command: [sh, -c, 'echo "summary of $LOCKEDCRON_SCHEDULED_TIME"']
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
