package io.ringhold.operator.access;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.ringhold.operator.admin.KeyspaceClient;
import io.ringhold.operator.admin.KeyspaceClient.Result;
import io.ringhold.operator.api.KeyspaceStatus;
import io.ringhold.operator.api.KvKeyspace;
import io.ringhold.operator.api.KvKeyspaceSpec.DeletionPolicy;
import jakarta.inject.Inject;
import org.jspecify.annotations.Nullable;

/// Creates and changes the keyspace of a KvKeyspace. It drops only a keyspace that it has created.
@ControllerConfiguration(name = "kvkeyspace")
@GradualRetry(maxAttempts = -1, initialInterval = 2_000, maxInterval = 60_000)
public final class KvKeyspaceReconciler implements Reconciler<KvKeyspace>, Cleaner<KvKeyspace> {
  private final AccessChanges changes;

  @Inject
  public KvKeyspaceReconciler(KubernetesClient client) {
    this(new AccessChanges(client));
  }

  KvKeyspaceReconciler(AccessChanges changes) {
    this.changes = changes;
  }

  @Override
  public UpdateControl<KvKeyspace> reconcile(KvKeyspace cached, Context<KvKeyspace> context) {
    KvKeyspace keyspace = current(cached);
    if (keyspace == null || keyspace.isMarkedForDeletion()) {
      return UpdateControl.noUpdate();
    }
    var status = new KeyspaceStatus();
    status.createdId = createdId(keyspace);
    return changes.apply(
        keyspace,
        new KvKeyspace(),
        status,
        keyspace.getSpec().cluster,
        (_, access) -> {
          var client = new KeyspaceClient(access.admin(), keyspace.getMetadata().getName());
          switch (client.apply(keyspace.getSpec(), id -> status.createdId = id)) {
            case Result.OtherMode(var mode) ->
                throw new NotAppliedException(
                    "the keyspace exists with %s, which cannot be changed. It is left as it is. Make the KvKeyspace anew with that mode, or with another name"
                        .formatted(mode));
            case Result.Applied(var id) -> {
              if (asksToDrop(keyspace) && !id.equals(status.createdId)) {
                throw new NotAppliedException(
                    "this resource is not known to have created the keyspace, so it will not drop it. The other fields apply. Set whenDeleted: Retain");
              }
            }
          }
        });
  }

  @Override
  public DeleteControl cleanup(KvKeyspace cached, Context<KvKeyspace> context) {
    if (current(cached) instanceof KvKeyspace keyspace
        && asksToDrop(keyspace)
        && createdId(keyspace) instanceof String id) {
      return changes.delete(
          keyspace,
          keyspace.getSpec().cluster,
          (_, access) ->
              new KeyspaceClient(access.admin(), keyspace.getMetadata().getName()).drop(id));
    }
    return DeleteControl.defaultDelete();
  }

  /// Rereads the resource, as the cache may be stale. Returns null if it was deleted or recreated.
  private @Nullable KvKeyspace current(KvKeyspace cached) {
    KvKeyspace now = changes.client().resource(cached).get();
    return now != null && now.getMetadata().getUid().equals(cached.getMetadata().getUid())
        ? now
        : null;
  }

  private static boolean asksToDrop(KvKeyspace keyspace) {
    return keyspace.getSpec().whenDeleted == DeletionPolicy.Delete;
  }

  private static @Nullable String createdId(KvKeyspace keyspace) {
    return keyspace.getStatus() == null ? null : keyspace.getStatus().createdId;
  }
}
