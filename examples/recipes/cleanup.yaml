# Deletes expired sessions every five minutes. docs/recipes.md explains it.
#   psql -f examples/recipes/schema.sql
#   kubectl create secret generic database --from-literal=PGHOST=... (and PGUSER, PGPASSWORD, PGDATABASE)
#   kubectl apply -f examples/recipes/cleanup.yaml
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: cleanup
spec:
  schedule: "*/5 * * * *"
  timeZone: Etc/UTC
  # A run that hangs ends before the next one is due.
  lock: { atMostSeconds: 240 }
  jobTemplate:
    spec:
      # The next run makes up for one that fails, so it needs no retry.
      backoffLimit: 0
      # Without this, the last failed Job stays, and keeps KubeJobFailed firing.
      ttlSecondsAfterFinished: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext:
            { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: main
              image: postgres:17
              envFrom: [{ secretRef: { name: database } }]
              command: [sh, -ec]
              args:
                - |
                  # A stopped run exits at once and commits nothing. See docs/recipes.md#stop-cleanly-on-sigterm.
                  trap 'exit 143' TERM INT
                  psql -v ON_ERROR_STOP=1 <<'SQL' &
                  BEGIN;
                  SET LOCAL client_connection_check_interval = '1s';
                  -- Each run deletes all that has expired, so it makes up for any earlier run.
                  DELETE FROM session WHERE expires_at < now();
                  COMMIT;
                  SQL
                  wait $!
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
