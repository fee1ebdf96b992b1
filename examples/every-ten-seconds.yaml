# A run every ten seconds. Each run takes three seconds. If one took longer, the next run would wait for it, because the
# concurrencyPolicy is Forbid. It would wait for 30 seconds at most (startingDeadlineSeconds).
#   kubectl apply -f examples/every-ten-seconds.yaml && kubectl get lcj --watch
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: every-ten-seconds
spec:
  schedule: "@every 10s"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 30
  successfulJobsHistoryLimit: 6
  lock:
    leaseSeconds: 15
    onQuorumLoss: Proceed
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 300
      ttlSecondsAfterFinished: 600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: work
              image: busybox:1.36
              imagePullPolicy: IfNotPresent
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  echo "run $LOCKEDCRON_RUN_ID token $LOCKEDCRON_TOKEN begins"
                  sleep 3 & wait $!
                  echo "run $LOCKEDCRON_RUN_ID token $LOCKEDCRON_TOKEN ends"
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              resources:
                requests: { cpu: 10m, memory: 16Mi }
                limits: { memory: 32Mi }
