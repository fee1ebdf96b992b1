# For the ConfigMap argocd-cm of Argo CD: the health of LockedCronJobs, and actions for them. docs/install.md has the command.
# `kubectl apply` could remove the other settings of Argo CD. Use `kubectl patch`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.lockedcron.io_LockedCronJob: |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "the operator has not seen this version yet" }
    end

    local conditions = {}
    for _, condition in ipairs(status.conditions) do
      conditions[condition.type] = condition
    end
    local ready, stalled = conditions.Ready, conditions.Stalled

    if stalled ~= nil then
      return { status = "Degraded", message = stalled.message }
    end
    if ready.status ~= "True" then
      return { status = "Progressing", message = ready.message }
    end
    -- Only Healthy lets a sync go on, whatever happened last night, and also while the job is suspended.
    local hasCause = conditions.Degraded ~= nil or ready.reason == "PausedAfterFailures"
    if (status.consecutiveFailures or 0) > 0 and not hasCause then
      local message = "the last run failed. Failures in a row: " .. status.consecutiveFailures
      return { status = "Healthy", message = message }
    end
    return { status = "Healthy", message = ready.message }

  resource.customizations.actions.lockedcron.io_LockedCronJob: |
    discovery.lua: |
      local actions = { trigger = { displayName = "Run now" } }
      actions[obj.spec.suspend and "resume" or "suspend"] = {}
      local failures = obj.status and obj.status.consecutiveFailures or 0
      local isPaused = obj.spec.pauseAfterFailures and failures >= obj.spec.pauseAfterFailures
      if obj.spec.suspendUntil or isPaused then actions.resume = {} end
      return actions
    definitions:
      - name: trigger
        action.lua: |
          local os = require("os")
          local annotations = obj.metadata.annotations or {}
          annotations["lockedcron.io/trigger"] = os.date("!%Y-%m-%dT%H:%M:%SZ")
          obj.metadata.annotations = annotations
          return obj
      - name: suspend
        action.lua: |
          obj.spec.suspend = true
          return obj
      - name: resume
        action.lua: |
          local os = require("os")
          obj.spec.suspend = false
          obj.spec.suspendUntil = nil
          local failures = obj.status and obj.status.consecutiveFailures or 0
          if obj.spec.pauseAfterFailures and failures >= obj.spec.pauseAfterFailures then
            obj.metadata.annotations = obj.metadata.annotations or {}
            obj.metadata.annotations["lockedcron.io/resume"] = os.date("!%Y-%m-%dT%H:%M:%SZ")
          end
          return obj
