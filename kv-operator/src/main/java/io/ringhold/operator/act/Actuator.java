package io.ringhold.operator.act;

import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Preconditions;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.api.admin.v1.LimitMovesRequest;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.RebalanceRequest;
import io.ringhold.api.admin.v1.ReplaceNodeRequest;
import io.ringhold.api.admin.v1.SetReplicationRequest;
import io.ringhold.operator.admin.AdminCallException;
import io.ringhold.operator.admin.AdminClient;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.ArgoCd;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.observe.NoOpApplyCache;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.Observer;
import io.ringhold.operator.plan.Action;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Executes one planned [Action]. Each is safe to repeat, and fails if it was planned on old state.
public final class Actuator {
  private static final Logger LOG = System.getLogger(Actuator.class.getName());
  private static final PatchContext CREATE = applying(false);
  private static final PatchContext CHANGE = applying(true);

  private final KubernetesClient client;
  private final NoOpApplyCache unchanged;

  public Actuator(KubernetesClient client, NoOpApplyCache unchanged) {
    this.client = client;
    this.unchanged = unchanged;
  }

  private static PatchContext applying(boolean force) {
    return new PatchContext.Builder()
        .withPatchType(PatchType.SERVER_SIDE_APPLY)
        .withFieldManager(ResourceNames.OPERATOR)
        .withForce(force)
        .build();
  }

  /// Carries out the action. Throws if the cluster refuses its admin RPC, or cannot be reached.
  public void act(ObservedState seen, Action action) throws AdminCallException {
    String namespace = seen.cluster().getMetadata().getNamespace();
    AdminClient admin = Observer.admin(seen.cluster(), seen.kube());
    switch (action) {
      case Action.Nothing() -> {}
      case Action.Apply(var object) -> apply(seen, object);
      case Action.EnableTls() -> enableTls(seen.cluster());
      case Action.Shrink(var set) -> apply(seen, set);
      case Action.DeletePod(var name, var uid) ->
          delete("/api/v1/namespaces/%s/pods/%s".formatted(namespace, name), only(uid));
      case Action.DeleteService(var name, var uid) ->
          delete("/api/v1/namespaces/%s/services/%s".formatted(namespace, name), only(uid));
      case Action.EvictPod(var name, var uid) -> evict(namespace, name, uid);
      case Action.FreeVolume(var pod, var uid) -> evict(namespace, pod, uid);
      case Action.DeleteVolume(var name, var uid) ->
          delete(
              "/api/v1/namespaces/%s/persistentvolumeclaims/%s".formatted(namespace, name),
              only(uid));
      case Action.NoteDisk(var name, var uid, var storeId) ->
          editVolume(namespace, name, uid, claim -> annotate(claim, ResourceNames.STORE, storeId));
      case Action.NoteStorage(var name, var uid, var storage) ->
          editVolume(
              namespace,
              name,
              uid,
              claim -> annotate(claim, ResourceNames.STORAGE, storage.annotation()));
      case Action.MarkVolume(var name, var uid, var mark) ->
          editVolume(namespace, name, uid, claim -> annotate(claim, mark.annotation(), "true"));
      case Action.ProtectVolume(var name, var uid) ->
          editVolume(namespace, name, uid, claim -> protect(claim, ArgoCd.FOR_CLAIMS));
      case Action.GrowVolume(var name, var uid, var size) ->
          editVolume(
              namespace,
              name,
              uid,
              claim ->
                  claim.getSpec().getResources().getRequests().put("storage", new Quantity(size)));
      case Action.ForgetSet(var name, var uid) -> {
        seen.kube().pods().forEach(pod -> protectPod(namespace, pod.name()));
        delete(
            "/apis/apps/v1/namespaces/%s/statefulsets/%s".formatted(namespace, name),
            new DeleteOptionsBuilder(only(uid)).withPropagationPolicy("Orphan").build());
      }
      case Action.DrainMember(var name, var epoch) ->
          admin.call(stub -> stub.drainNode(node(name, epoch)));
      case Action.UndrainMember(var name, var epoch) ->
          admin.call(stub -> stub.undrainNode(node(name, epoch)));
      case Action.BeginMaintenance(var name, var epoch) ->
          admin.call(stub -> stub.beginMaintenance(node(name, epoch)));
      case Action.EndMaintenance(var name, var epoch) ->
          admin.call(stub -> stub.endMaintenance(node(name, epoch)));
      case Action.RemoveMember(var name, var epoch) ->
          admin.call(stub -> stub.removeNode(node(name, epoch)));
      case Action.ReplaceMember(var name, var with, var epoch) ->
          admin.call(stub ->
              stub.replaceNode(
                  ReplaceNodeRequest.newBuilder()
                      .setNode(name)
                      .setReplacement(with)
                      .setEpoch(epoch)
                      .build()));
      case Action.SetReplication(var replicas, var epoch) ->
          admin.call(stub ->
              stub.setReplication(
                  SetReplicationRequest.newBuilder()
                      .setReplication(replicas)
                      .setEpoch(epoch)
                      .build()));
      case Action.ConfirmRecovery(var planId) -> admin.confirmRecovery(planId);
      case Action.CancelRecovery(var planId) -> admin.cancelRecovery(planId);
      case Action.Rebalance(var epoch) ->
          admin.call(stub -> stub.rebalance(RebalanceRequest.newBuilder().setEpoch(epoch).build()));
      case Action.LimitMoves(var atOnce, var bytesPerSecond, var epoch) ->
          admin.call(stub ->
              stub.limitMoves(
                  LimitMovesRequest.newBuilder()
                      // The resource says "automatic" with 0, and the API with its largest number.
                      .setAtOnce(atOnce == 0 ? Integer.MAX_VALUE : atOnce)
                      .setBytesPerSecond(bytesPerSecond)
                      .setEpoch(epoch)
                      .build()));
    }
  }

  private static NodeRequest node(String name, long epoch) {
    return NodeRequest.newBuilder().setNode(name).setEpoch(epoch).build();
  }

  /// Applies an object only if its uid and resource version are still those observed. So of two
  /// operators with conflicting writes one fails, and a recreated object is not changed. If none
  /// was observed, field conflicts are not overridden, in case somebody has created one since.
  private void apply(ObservedState seen, HasMetadata wanted) {
    HasMetadata there = seen.kube().object(wanted).orElse(null);
    if (there == null) {
      client.resource(wanted).patch(CREATE);
      return;
    }
    HasMetadata next = Serialization.clone(wanted);
    next.getMetadata().setUid(there.getMetadata().getUid());
    next.getMetadata().setResourceVersion(there.getMetadata().getResourceVersion());
    String version = client.resource(next).patch(CHANGE).getMetadata().getResourceVersion();
    if (version.equals(there.getMetadata().getResourceVersion())) {
      unchanged.add(wanted, there);
    }
  }

  /// Applies an empty `spec.tls`, unless the resource has changed since it was observed. The
  /// operator then owns no field inside it, so Helm and others can set these without a conflict.
  private void enableTls(KvCluster cluster) {
    ObjectMeta metadata =
        new ObjectMetaBuilder()
            .withNamespace(cluster.getMetadata().getNamespace())
            .withName(cluster.getMetadata().getName())
            .withUid(cluster.getMetadata().getUid())
            .withResourceVersion(cluster.getMetadata().getResourceVersion())
            .build();
    Map<String, Object> patch =
        Map.of(
            "apiVersion", cluster.getApiVersion(),
            "kind", cluster.getKind(),
            "metadata", metadata,
            "spec", Map.of("tls", Map.of()));
    client.resource(cluster).patch(CREATE, Serialization.asJson(patch));
  }

  private static DeleteOptions only(String uid) {
    return new DeleteOptionsBuilder().withPreconditions(new Preconditions(null, uid)).build();
  }

  /// Deletes an object with a raw request, because the client's own method cannot require a uid.
  private void delete(String path, DeleteOptions options) {
    client.raw(path, "DELETE", options);
  }

  /// Evicts a pod through the eviction API, so that the disruption budget binds the operator too.
  private void evict(String namespace, String name, String uid) {
    Eviction eviction =
        new EvictionBuilder()
            .withMetadata(new ObjectMetaBuilder().withName(name).withNamespace(namespace).build())
            .withDeleteOptions(only(uid))
            .build();
    // The client's own method would hide a refusal and its reason.
    client.raw(
        "/api/v1/namespaces/%s/pods/%s/eviction".formatted(namespace, name), "POST", eviction);
  }

  /// Annotates a pod so that Argo CD does not prune it. Changing the template would restart pods.
  private void protectPod(String namespace, String name) {
    try {
      client
          .pods()
          .inNamespace(namespace)
          .withName(name)
          .accept(pod -> protect(pod, ArgoCd.FOR_PODS));
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
        return;
      }
      // A Role that was written for an earlier operator lacks this right, and repairs would wait.
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      LOG.log(
          Level.WARNING,
          "Pod {0}/{1} cannot be annotated, so Argo CD may restart it while its stateful set is replaced. Its data stays. Allow the operator to patch pods",
          namespace,
          name);
    }
  }

  private static void protect(HasMetadata object, List<String> options) {
    annotate(object, ArgoCd.SYNC_OPTIONS, ArgoCd.syncOptions(object, options));
  }

  private static void annotate(HasMetadata object, String key, String value) {
    Map<String, String> annotations = new HashMap<>();
    if (object.getMetadata().getAnnotations() != null) {
      annotations.putAll(object.getMetadata().getAnnotations());
    }
    annotations.put(key, value);
    object.getMetadata().setAnnotations(annotations);
  }

  private void editVolume(
      String namespace, String name, String uid, Consumer<PersistentVolumeClaim> change) {
    client
        .persistentVolumeClaims()
        .inNamespace(namespace)
        .withName(name)
        .edit((PersistentVolumeClaim claim) -> {
          if (claim.getMetadata().getUid().equals(uid)) {
            change.accept(claim);
          }
          return claim;
        });
  }
}
