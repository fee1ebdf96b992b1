# Two LockedCronJobs that write to the same PostgreSQL tables. They share the mutex `books`, so they never run at the same time.
# A pod on a lost node can still run after a person has deleted it by force. The database then refuses what it writes, because
# its fencing token is lower than the token of the next run. The tables:
#
#   CREATE TABLE book (id text PRIMARY KEY, entries bigint NOT NULL, token bigint NOT NULL);
#   CREATE TABLE entry (job text, scheduled_time timestamptz, token bigint NOT NULL, PRIMARY KEY (job, scheduled_time));
#   INSERT INTO book VALUES ('main', 0, 0);
#
# Each run writes once, also if you repeat it with `retry` or `backfill`. A trigger has a new scheduled time, so it writes again.
# The connection is in the Secret `books` (PGHOST, PGPORT, PGUSER, PGPASSWORD, PGDATABASE).
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: interest
spec:
  schedule: "*/5 * * * *"
  # Each run books an entry of its own, so each one has to start, also after an outage.
  concurrencyPolicy: Queue
  lock:
    mutexes: [books]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # Without these, an autoscaler evicts a run to save a node. See docs/run-policies.md#spot-nodes-and-autoscalers.
          annotations:
            cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
            karpenter.sh/do-not-disrupt: "true"
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: book
              image: docker.io/library/postgres:17
              imagePullPolicy: IfNotPresent
              envFrom:
                - secretRef:
                    name: books
              command: [sh, -c]
              # If a newer run has written, the update changes no row. Then 1/0 fails, and the whole transaction is undone.
              # A stopped run exits at once and commits nothing. See docs/recipes.md#stop-cleanly-on-sigterm.
              args:
                - |
                  trap 'exit 143' TERM INT
                  psql -v ON_ERROR_STOP=1 -v time="$LOCKEDCRON_SCHEDULED_TIME" -v token="$LOCKEDCRON_TOKEN" <<'SQL' &
                  BEGIN;
                  SET LOCAL client_connection_check_interval = '1s';
                  INSERT INTO entry (job, scheduled_time, token) VALUES ('interest', :'time', :token);
                  WITH booked AS (
                    UPDATE book SET entries = entries + 1, token = :token WHERE id = 'main' AND token <= :token RETURNING 1
                  )
                  SELECT 1 / count(*) FROM booked;
                  COMMIT;
                  SQL
                  wait $!
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
---
apiVersion: lockedcron.io/v1alpha1
kind: LockedCronJob
metadata:
  name: fees
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Queue
  lock:
    mutexes: [books]
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        metadata:
          annotations:
            cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
            karpenter.sh/do-not-disrupt: "true"
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: book
              image: docker.io/library/postgres:17
              imagePullPolicy: IfNotPresent
              envFrom:
                - secretRef:
                    name: books
              command: [sh, -c]
              args:
                - |
                  trap 'exit 143' TERM INT
                  psql -v ON_ERROR_STOP=1 -v time="$LOCKEDCRON_SCHEDULED_TIME" -v token="$LOCKEDCRON_TOKEN" <<'SQL' &
                  BEGIN;
                  SET LOCAL client_connection_check_interval = '1s';
                  INSERT INTO entry (job, scheduled_time, token) VALUES ('fees', :'time', :token);
                  WITH booked AS (
                    UPDATE book SET entries = entries + 1, token = :token WHERE id = 'main' AND token <= :token RETURNING 1
                  )
                  SELECT 1 / count(*) FROM booked;
                  COMMIT;
                  SQL
                  wait $!
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
