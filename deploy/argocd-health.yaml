# Health checks of Argo CD for Ringhold's resources:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file deploy/argocd-health.yaml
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
    elseif obj.spec.paused or (obj.spec.hibernated and ready.reason == "Hibernated") or (obj.spec.suspend and is("Ready", "True")) then
      return health("Suspended", "Ready")
    elseif ready.reason == "JobFailed" or ready.reason == "Blocked" then
      return health("Degraded", "Ready")
    elseif is("TlsDegraded", "True") then
      return health("Degraded", "TlsDegraded")
    -- Shards lack a replica during each restart, which must not fail a sync.
    elseif is("Degraded", "True") and conditions.Degraded.reason ~= "ShardsAtRisk" then
      return health("Degraded", "Degraded")
    elseif is("Available", "False") and is("Progressing", "False") and ready.reason ~= "Hibernated" then
      return health("Degraded", "Available")
    elseif ready.reason == "Maintenance" then
      return health("Suspended", "Ready")
    end
    return health(is("Ready", "True") and "Healthy" or "Progressing", "Ready")
  resource.customizations.health.ringhold.io_KvKeyspace: *check
  resource.customizations.health.ringhold.io_KvRole: *check
  resource.customizations.health.ringhold.io_KvUser: *check
  resource.customizations.health.ringhold.io_KvBackup: *check
  resource.customizations.health.ringhold.io_KvBackupSchedule: *check
