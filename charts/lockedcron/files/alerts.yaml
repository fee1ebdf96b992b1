groups:
  # The labels `namespace` and `operator` name an installation. `operator` is its Deployment, taken from the name of the pod.
  # `increase` does not see what a replica counted before its first scrape, so the whole value of a young replica counts.
  - name: lockedcron
    rules:
      # An installation whose pods are gone is remembered for a day. The chart knows its own, and replaces this expression.
      - alert: LockedCronNoReplica
        expr: |
          group by (namespace, operator) (label_replace(last_over_time(lockedcron_replicas_live[1d]), "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}"))
            unless on (namespace, operator) label_replace(
              lockedcron_replicas_live > 0 unless on (namespace, pod) abs(lockedcron_clock_skew_seconds) > 30,
              "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}"
            )
            or absent_over_time(lockedcron_replicas_live[1d])
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No replica of the operator can start runs. None is running, or the clock of each is wrong, or Prometheus cannot reach them.
          runbook: docs/on-call.md#lockedcronnoreplica
      # The pause belongs to the namespace, also if two installations share it.
      - alert: LockedCronPaused
        expr: max by (namespace) (lockedcron_paused) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: An administrator paused all runs of the cluster a day ago.
          runbook: docs/on-call.md#lockedcronpaused
      - alert: LockedCronRedisMajorityLost
        expr: sum by (namespace, pod) (lockedcron_redis_node_up) * 2 <= count by (namespace, pod) (lockedcron_redis_node_up)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} cannot reach most of the Redis nodes."
          description: Runs still start. Only LockedCronJobs with `lock.onQuorumLoss` Wait wait for Redis.
          runbook: docs/on-call.md#lockedcronredismajoritylost
      - alert: LockedCronLocksLost
        expr: |
          sum by (namespace, operator) (label_replace(
            (lockedcron_lock_renewals_total{outcome="lost"} unless last_over_time(lockedcron_lock_renewals_total[5m] offset 15m))
            or (lockedcron_lock_renewals_total{outcome="lost"} > 0 and on (namespace, pod) time() - process_start_time_seconds < 900)
            or increase(lockedcron_lock_renewals_total{outcome="lost"}[15m]),
            "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}"
          )) > 0
        labels: {severity: warning}
        annotations:
          summary: Runs lost their lock in Redis.
          description: "`lock.onLost` decides what happens to them. By default they continue."
          runbook: docs/on-call.md#lockedcronlockslost
      - alert: LockedCronClockSkew
        expr: abs(lockedcron_clock_skew_seconds) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.pod }} differs from the API server's by {{ printf "%.0f" $value }} s. From 30 s on, it starts no runs. Check NTP on its node.
          runbook: docs/on-call.md#lockedcronclockskew
      - alert: LockedCronApiServerClocks
        expr: max by (namespace) (lockedcron_api_server_clock_spread_seconds) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clocks of the API servers are {{ printf "%.0f" $value }} s apart. Runs start on time. Check NTP on the nodes of the control plane.
          runbook: docs/on-call.md#lockedcronapiserverclocks
      - alert: LockedCronRestored
        expr: time() - max by (namespace, operator) (label_replace(lockedcron_restore_timestamp_seconds, "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}")) < 3600
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: LockedCronJobs were restored from a backup, or their cluster was off. The operator noticed it {{ humanizeDuration $value }} ago.
          description: "`lockedcron restored --all-namespaces` lists the runs that are in doubt. This alert ends after an hour."
          runbook: docs/on-call.md#lockedcronrestored
      - alert: LockedCronFleetStopped
        expr: max by (namespace, operator) (label_replace(avg by (namespace, pod) (lockedcron_fleet_vote_up), "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}")) < 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Most voters of the fleet do not count for this cluster. It starts no runs of LockedCronJobs with `spec.fleet`.
          runbook: docs/on-call.md#lockedcronfleetstopped
      - alert: LockedCronFleetVoteLost
        expr: |
          max by (namespace, operator, vote) (label_replace(lockedcron_fleet_vote_up, "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}")) == 0
            unless on (namespace, operator)
              max by (namespace, operator) (label_replace(avg by (namespace, pod) (lockedcron_fleet_vote_up), "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}")) < 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The voter {{ $labels.vote }} of the fleet does not count.
          description: Runs still start. They stop when most voters do not count.
          runbook: docs/on-call.md#lockedcronfleetvotelost
      - alert: LockedCronFleetClusterSilent
        expr: max by (namespace, operator, fleet_cluster) (label_replace(lockedcron_fleet_cluster_silent_seconds, "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}")) > 300
        labels: {severity: warning}
        annotations:
          summary: The cluster {{ $labels.fleet_cluster }} of the fleet has sent no heartbeat for {{ humanizeDuration $value }}.
          description: The other clusters start its next runs. If it has an active run of a LockedCronJob, the next run waits.
          runbook: docs/on-call.md#lockedcronfleetclustersilent
  # The operator decides which alert of a LockedCronJob has to fire, and has one gauge for each. Its value is since when the problem exists.
  # One replica reports on each LockedCronJob. When another one takes over, `keep_firing_for` covers the gap.
  # `for` covers the moment after a start of the operator, in which it has not caught up.
  # The labels lockedcron.io/severity and lockedcron.io/receiver of a LockedCronJob become labels of its alerts.
  - name: lockedcronjobs
    rules:
      # While no replica runs, the alerts stay as they were. Otherwise each would be resolved, and would wake someone again afterwards.
      # `or` names its labels, because OpenShift adds `namespace` to the recorded series, and a series on both sides would fail the rule.
      - record: lockedcron_job:alert_timestamp_seconds
        expr: |
          max by (job_namespace, lockedcronjob, severity, receiver, alert) (
            label_replace({__name__=~"lockedcron_job_alert_.+"}, "alert", "$1", "__name__", "lockedcron_job_alert_(.+)_timestamp_seconds")
          ) or on (job_namespace, lockedcronjob, severity, receiver, alert) (
            last_over_time(lockedcron_job:alert_timestamp_seconds[2m])
              and on () ALERTS{alertname="LockedCronNoReplica"}
              unless on (job_namespace, lockedcronjob) lockedcron_job_consecutive_failures
          )
      - alert: LockedCronJobFailed
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="failed"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "The last run of {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} failed."
          description: >-
            {{ with printf "lockedcron_job_last_failure_info{job_namespace='%s',lockedcronjob='%s'}" $labels.job_namespace $labels.lockedcronjob | query }}{{ with first . -}}
            Cause: {{ .Labels.cause }}. {{ end }}{{ end }}See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`.
          runbook: docs/on-call.md#lockedcronjobfailed
      - alert: LockedCronJobFailing
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="failing"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "critical" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} keeps failing, or is paused because it failed."
          description: >-
            {{ with printf "lockedcron_job_last_failure_info{job_namespace='%s',lockedcronjob='%s'}" $labels.job_namespace $labels.lockedcronjob | query }}{{ with first . -}}
            Cause: {{ .Labels.cause }}. {{ end }}{{ end }}See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`.
          runbook: docs/on-call.md#lockedcronjobfailing
      - alert: LockedCronJobMayHaveFinished
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="may_have_finished"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "A run of {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} is in doubt: it may have done its work. Check its results."
          description: >-
            `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}` says why, and names the commands that confirm or retry the run.
          runbook: docs/on-call.md#lockedcronjobmayhavefinished
      - alert: LockedCronJobLate
        expr: time() - max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="late"})
        for: 30s
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} should have started {{ humanizeDuration $value }} ago. The condition Ready has the last error: `kubectl -n {{ $labels.job_namespace }} describe lcj {{ $labels.lockedcronjob }}`."
          runbook: docs/on-call.md#lockedcronjoblate
      - alert: LockedCronJobMissed
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="missed"})
        for: 1m
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} missed a run, or the Job of a run was deleted. See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobmissed
      - alert: LockedCronJobSlow
        expr: time() - max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="slow"})
        for: 1m
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "A run of {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} began {{ humanizeDuration $value }} ago, and has not succeeded. It may hang, wait for a mutex, or have been stopped."
          runbook: docs/on-call.md#lockedcronjobslow
      - alert: LockedCronJobFallingBehind
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="falling_behind"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "The runs of {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} keep needing more time than its schedule leaves them, so they start late or are missed. See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobfallingbehind
      - alert: LockedCronJobSuccessOverdue
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="success_overdue"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "Runs of {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} keep coming due, and none succeeds. See `lockedcron history {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobsuccessoverdue
      - alert: LockedCronJobDeadlineMissed
        expr: time() - max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="deadline_missed"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "critical" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} should have succeeded {{ humanizeDuration $value }} ago, as its successDeadlineSeconds says."
          runbook: docs/on-call.md#lockedcronjobdeadlinemissed
      - alert: LockedCronJobNeverSucceeded
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="never_succeeded"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} has never succeeded, although runs were due. See `lockedcron history {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobneversucceeded
      - alert: LockedCronJobNotReady
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="not_ready"})
        for: 1m
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} cannot start or finish its runs as it should. `kubectl -n {{ $labels.job_namespace }} describe lcj {{ $labels.lockedcronjob }}` says why."
          runbook: docs/on-call.md#lockedcronjobnotready
      - alert: LockedCronJobFleetOutOfSync
        expr: time() - max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="fleet_out_of_sync"})
        keep_firing_for: 2m
        labels: {severity: warning, namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "The clusters of the fleet have not agreed on {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} for {{ humanizeDuration $value }}. The condition FleetInSync says why: `kubectl -n {{ $labels.job_namespace }} describe lcj {{ $labels.lockedcronjob }}`."
          runbook: docs/on-call.md#lockedcronjobfleetoutofsync
      - alert: LockedCronJobSuspended
        expr: time() - max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="suspended"})
        keep_firing_for: 2m
        labels: {severity: info, namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} has been suspended for {{ humanizeDuration $value }}."
          runbook: docs/on-call.md#lockedcronjobsuspended
      - alert: LockedCronJobOpenTimes
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="open_times"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} has scheduled runs that are not done. See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobopentimes
      - alert: LockedCronJobRepeated
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="repeated"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} has done the same work twice, although nobody had asked for that. See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobrepeated
      - alert: LockedCronJobUnknownSpan
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="unknown_span"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "No record shows that {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} has done the work of a range once. See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobunknownspan
      - alert: LockedCronJobNeedsReview
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="needs_review"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} was restored, and runs are in doubt or its backup had a problem. See `lockedcron restored {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobneedsreview
      - alert: LockedCronJobScheduleEdited
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="schedule_edited"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "info" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "After an edit of its schedule, {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} gives a date two runs or none. See `lockedcron status {{ $labels.lockedcronjob }} -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobscheduleedited
      - alert: LockedCronJobCalendarRunsOut
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="calendar_runs_out"})
        keep_firing_for: 2m
        labels: {severity: warning, namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "A calendar of {{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} ends within 30 days, or has ended. Later runs start on holidays too. The condition CalendarsHealthy names it: `kubectl -n {{ $labels.job_namespace }} describe lcj {{ $labels.lockedcronjob }}`."
          runbook: docs/on-call.md#lockedcronjobcalendarrunsout
      - alert: LockedCronJobDeleted
        expr: max without (alert) (lockedcron_job:alert_timestamp_seconds{alert="deleted"})
        keep_firing_for: 2m
        labels: {severity: '{{ or $labels.severity "warning" }}', namespace: '{{ $labels.job_namespace }}'}
        annotations:
          summary: "{{ $labels.job_namespace }}/{{ $labels.lockedcronjob }} was deleted, and had a deadline or open runs. See `lockedcron list --problems -n {{ $labels.job_namespace }}`."
          runbook: docs/on-call.md#lockedcronjobdeleted
      - alert: LockedCronJobsLeftOut
        expr: sum by (namespace, operator) (label_replace(lockedcron_jobs_left_out, "operator", "$1", "pod", "(.+)-[^-]+-[^-]{5}")) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} LockedCronJobs have no alerts, because there are too many."
          runbook: docs/on-call.md#lockedcronjobsleftout
