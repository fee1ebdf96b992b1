# Deprecated: the operator serves metrics of each LockedCronJob itself (docs/reference/metrics.md).
# For --custom-resource-state-config-file of kube-state-metrics. Its ClusterRole needs list and watch on lockedcronjobs
# (lockedcron.io) and on customresourcedefinitions (apiextensions.k8s.io).
kind: CustomResourceStateMetrics
spec:
  resources:
    - groupVersionKind: { group: lockedcron.io, version: v1alpha1, kind: LockedCronJob }
      metricNamePrefix: kube_lockedcronjob
      errorLogV: 10 # not every field is there at all times
      labelsFromPath:
        namespace: [metadata, namespace]
        lockedcronjob: [metadata, name]
      metrics:
        - name: info
          help: Its schedule, zone and policy.
          each:
            type: Info
            info:
              labelsFromPath:
                schedule: [spec, schedule]
                timezone: [spec, timeZone]
                concurrency_policy: [spec, concurrencyPolicy]
        - name: labels
          help: Its labels.
          each:
            type: Info
            info:
              labelsFromPath:
                "label_*": [metadata, labels]
        - name: created
          help: When it was created, unix time.
          each: { type: Gauge, gauge: { path: [metadata, creationTimestamp] } }
        - name: spec_suspend
          help: 1 while it is suspended.
          each: { type: Gauge, gauge: { path: [spec, suspend] } }
        - name: spec_starting_deadline_seconds
          help: How late a run may start.
          each: { type: Gauge, gauge: { path: [spec, startingDeadlineSeconds] } }
        - name: spec_successful_job_history_limit
          help: How many Jobs that succeeded are kept.
          each: { type: Gauge, gauge: { path: [spec, successfulJobsHistoryLimit] } }
        - name: spec_failed_job_history_limit
          help: How many Jobs that failed are kept.
          each: { type: Gauge, gauge: { path: [spec, failedJobsHistoryLimit] } }
        - name: status_active
          help: How many runs are active.
          each: { type: Gauge, gauge: { path: [status, activeCount] } }
        - name: status_last_schedule_time
          help: The latest scheduled time that has started, unix time.
          each: { type: Gauge, gauge: { path: [status, lastScheduleTime] } }
        - name: status_last_successful_time
          help: When a run last succeeded, unix time.
          each: { type: Gauge, gauge: { path: [status, lastSuccessfulTime] } }
        - name: status_last_failure_time
          help: When a run last failed, unix time.
          each: { type: Gauge, gauge: { path: [status, lastFailureTime] } }
        - name: status_consecutive_failures
          help: How many runs have failed since one last succeeded.
          each: { type: Gauge, gauge: { path: [status, consecutiveFailures] } }
        - name: next_schedule_time
          help: When the next run is due, unix time. It is in the past while no replica starts the run.
          each: { type: Gauge, gauge: { path: [status, nextScheduleTime] } }
        - name: status_condition
          help: 1 for a condition that is True, else 0.
          each:
            type: Gauge
            gauge:
              path: [status, conditions]
              labelsFromPath: { type: [type], reason: [reason] }
              valueFrom: [status]
