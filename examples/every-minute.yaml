# A run at the start of every minute. It is an ordinary CronJob, with another apiVersion and kind.
# The container prints the id, the fencing token and the scheduled time of its run.
#   kubectl apply -f examples/every-minute.yaml && kubectl get lcj --watch
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: every-minute
spec:
  schedule: "* * * * *"
  timeZone: Etc/UTC
  jobTemplate:
    spec:
      # A run that fails is not repeated, because the next one follows in a minute.
      backoffLimit: 0
      activeDeadlineSeconds: 300
      template:
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: hello
              image: busybox:1.36
              imagePullPolicy: IfNotPresent
              command: [sh, -c]
              args:
                - echo "run $LOCKEDCRON_RUN_ID token $LOCKEDCRON_TOKEN time $LOCKEDCRON_SCHEDULED_TIME"
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              resources:
                requests: { cpu: 10m, memory: 16Mi }
                limits: { memory: 32Mi }
