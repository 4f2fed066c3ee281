# Health checks of Argo CD for Ringhold's resources:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file deploy/argocd-health.yaml
# They never answer Suspended: a sync with waves or hooks would wait for ever, and not apply the commit that ends the pause.
data:
  resource.customizations.health.ringhold.io_KvCluster: &check |
    local conditions = {}
    for _, condition in ipairs(obj.status and obj.status.conditions or {}) do
      if condition.observedGeneration == obj.metadata.generation then
        conditions[condition.type] = condition
      end
    end
    local function is(name, status)
      return conditions[name] ~= nil and conditions[name].status == status
    end
    local function health(status, name)
      return {status = status, message = conditions[name].message}
    end

    local ready = conditions.Ready
    if ready == nil then
      return {status = "Progressing", message = "the operator has not seen this spec yet"}
    elseif ready.reason == "JobFailed" or ready.reason == "Blocked" then
      return health("Degraded", "Ready")
    elseif is("TlsDegraded", "True") then
      return health("Degraded", "TlsDegraded")
    -- Shards lack a replica during each restart, which must not fail a sync.
    elseif is("Degraded", "True") and conditions.Degraded.reason ~= "ShardsAtRisk" then
      return health("Degraded", "Degraded")
    elseif is("Available", "False") and is("Progressing", "False") and ready.reason ~= "Hibernated" then
      return health("Degraded", "Available")
    end

    local step = obj.status.operation and obj.status.operation.step
    local reached
    if obj.spec.paused then
      reached = step == "Paused"
    elseif obj.spec.hibernated then
      reached = step == "Hibernated"
    else
      -- Deferred is the reason of a resource that waits for the end of a pause, such as a user of a hibernated cluster.
      reached = is("Ready", "True") or step == "InMaintenance" or ready.reason == "Deferred"
    end
    return health(reached and "Healthy" or "Progressing", "Ready")
  resource.customizations.health.ringhold.io_KvKeyspace: *check
  resource.customizations.health.ringhold.io_KvRole: *check
  resource.customizations.health.ringhold.io_KvUser: *check
  resource.customizations.health.ringhold.io_KvBackup: *check
  resource.customizations.health.ringhold.io_KvBackupSchedule: *check
