# Entries of list/ that were removed or changed on purpose. See "Compatibility" in CONTRIBUTING.md.
#
# - why: What was wrong, or why no program is harmed.
#   entries:
#     - "the old line, as list/ had it"

- why: A node may also be a Sentinel group. Each address is still accepted.
  entries:
    - 'values.externalRedis.nodes[] = string, pattern "^rediss?://[^\\s,]+$"'
    - 'values.externalRedis.previousNodes[] = string, pattern "^rediss?://[^\\s,]+$"'
- why: Tools took a LockedCronJob without a status for ready. A new one has observedGeneration 0.
  entries:
    - "v1alpha1 LockedCronJob.status = object"
- why: The command line also runs on an older Node.js.
  entries:
    - "package.json node = >=24"
- why: Scripts for the first release do not give this flag, so it is optional.
  entries:
    - "lockedcron release-finalizers = requires --operator-namespace"
- why: Two forms with six fields ran at other times than their authors meant. An object that has one keeps it.
  entries:
    - "v1alpha1 LockedCronJob.spec.schedule = string, rules 15, maxLength 512"
    - 'v1alpha1 LockedCronJob.spec.schedules = array, rules 1, list-type "atomic", maxItems 16, minItems 1'
- why: With --all, --all-namespaces or --selector there is no name. Each call with a name is still accepted.
  entries:
    - "lockedcron migrate = requires OPERAND"
- why: cronJobRef may stand in the place of the schedule and the template. Without it, rules still require both.
  entries:
    - "v1alpha1 LockedCronJob.spec = object, requires jobTemplate"
    - 'v1alpha1 LockedCronJob.spec rule = "has(self.schedule) || has(self.schedules)"'
- why: The columns were empty for a reference. For all other LockedCronJobs they show what they showed.
  entries:
    - "v1alpha1 LockedCronJob column Schedule = .spec.schedule"
    - "v1alpha1 LockedCronJob column Timezone = .spec.timeZone"
- why: A job with `after` needs no schedule, and the schedule may be `@at` or `@manual`. All that was accepted still is.
  entries:
    - 'v1alpha1 LockedCronJob.spec rule = "has(self.schedule) || has(self.schedules) || has(self.cronJobRef)"'
    - 'v1alpha1 LockedCronJob.spec.schedule rule = "self.matches(''^(?:(?:CRON_)?TZ=[\\\\s\\\\S]*|@(?:yearly|ann…#4d31e935'
- why: A new installation needs no rights for the Leases of the cluster. `auto` grants them where 75173a8 has run, and true and false act as before.
  entries:
    - "values.rbac.leaseMigration = boolean"
    - "values.rbac.leaseMigration default = true"
- why: Two waits of 150 seconds exceeded the five minutes for which Flux waits for the Job. The pods need at most 95.
  entries:
    - "values.redis.auth.rotationStepSeconds default = 150"
- why: The time of `@at` may be a local one. All that was accepted still is.
  entries:
    - 'v1alpha1 LockedCronJob.spec.schedule rule = "self.matches(''^(?:(?:CRON_)?TZ=[\\\\s\\\\S]*|@(?:yearly|ann…#da1f620c'
- why: After a run that businessDays had moved to an earlier day, the column showed `<invalid>`. It is the same for all other runs.
  entries:
    - "v1alpha1 LockedCronJob column Last Schedule = .status.lastScheduleTime"
- why: The names of people stay in the cluster. No release has sent this field.
  entries:
    - 'CloudEvent: example.data.stoppedBy.unverifiedUser = "bob"'
- why: With 1,000 jobs, a replica used more memory than it requested. A lower limit replaces the new request, so values with only a limit still install.
  entries:
    - 'values.resources.requests.memory default = "128Mi"'
    - 'values.ui.resources.requests.memory default = "128Mi"'
- why: The API server stored these defaults in each reference, which hid a written Forbid. The operator applies the same values, and the rules accept what they accepted.
  entries:
    - 'v1alpha1 LockedCronJob.spec rule = "!has(self.catchUp) || !has(self.catchUp.policy) || self.cat…#957daaa5'
    - 'v1alpha1 LockedCronJob.spec rule = "!has(self.catchUp) || !has(self.catchUp.policy) || self.cat…#c0088dbd'
    - 'v1alpha1 LockedCronJob.spec rule = "!has(self.cronJobRef) || !(self.concurrencyPolicy in [''Allow'', ''Replace''])"'
    - 'v1alpha1 LockedCronJob.spec rule = "!has(self.cronJobRef) || !(self.failedJobsHistoryLimit != 1)"'
    - 'v1alpha1 LockedCronJob.spec rule = "!has(self.cronJobRef) || !(self.successfulJobsHistoryLimit != 3)"'
    - 'v1alpha1 LockedCronJob.spec rule = "!has(self.queueLimit) || self.concurrencyPolicy == ''Queue''"'
    - 'v1alpha1 LockedCronJob.spec.concurrencyPolicy = choice, default "Forbid"'
    - 'v1alpha1 LockedCronJob.spec.failedJobsHistoryLimit = integer, default 1, format "int32", minimum 0'
    - 'v1alpha1 LockedCronJob.spec.successfulJobsHistoryLimit = integer, default 3, format "int32", minimum 0'
