package io.ringhold.operator.access;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.ringhold.operator.api.AccessStatus;
import io.ringhold.operator.api.KvUser;
import jakarta.inject.Inject;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Creates, changes and drops the user of a KvUser, and gives its application what it needs to
/// connect.
@ControllerConfiguration(name = "kvuser")
@GradualRetry(maxAttempts = -1, initialInterval = 2_000, maxInterval = 60_000)
public final class KvUserReconciler implements Reconciler<KvUser>, Cleaner<KvUser> {
  private static final Comparator<ObjectMeta> OLDEST_FIRST =
      Comparator.comparing(ObjectMeta::getCreationTimestamp).thenComparing(ObjectMeta::getName);

  private final AccessChanges changes;
  private final InstantSource clock;

  @Inject
  KvUserReconciler(KubernetesClient client) {
    this(new AccessChanges(client), InstantSource.system());
  }

  KvUserReconciler(AccessChanges changes, InstantSource clock) {
    this.changes = changes;
    this.clock = clock;
  }

  @Override
  public UpdateControl<KvUser> reconcile(KvUser user, Context<KvUser> context) {
    return changes.apply(
        user,
        new KvUser(),
        new AccessStatus(),
        user.getSpec().cluster,
        (cluster, access) -> {
          Optional<String> older =
              sameUser(user, context)
                  .filter(other -> OLDEST_FIRST.compare(other, user.getMetadata()) < 0)
                  .min(OLDEST_FIRST)
                  .map(ObjectMeta::getName);
          if (older.isPresent()) {
            throw new NotAppliedException(
                "the KvUser %s already describes this service account; delete one of the two"
                    .formatted(older.get()));
          }
          ApplicationObjects objects = new ApplicationObjects(changes.client(), user);
          List<String> missing;
          try {
            missing = access.setUser(name(user), user.getSpec());

            if (user.getSpec().serviceAccount == null) {
              access.setPassword(name(user), objects.password(cluster));
            }
          } finally {
            // A running application needs a new authority even if its user cannot be changed now.
            objects.copyAuthority(cluster, clock.instant());
          }
          if (!missing.isEmpty()) {
            throw new NotAppliedException(
                "these roles do not exist: %s. Create a KvRole for each"
                    .formatted(String.join(", ", missing)));
          }
        });
  }

  @Override
  public DeleteControl cleanup(KvUser user, Context<KvUser> context) {
    new ApplicationObjects(changes.client(), user).deleteSecret();
    return sameUser(user, context)
            .anyMatch(other -> !other.getName().equals(user.getMetadata().getName()))
        ? DeleteControl.defaultDelete()
        : changes.delete(user, user.getSpec().cluster, (_, access) -> access.dropUser(name(user)));
  }

  private static String name(KvUser user) {
    return user.getSpec().serviceAccount == null
        ? user.getMetadata().getName()
        : "system:serviceaccount:%s:%s"
            .formatted(ApplicationObjects.namespace(user), user.getSpec().serviceAccount);
  }

  /// Returns the KvUsers that map to the same user of the same cluster, and are not being deleted.
  private static Stream<ObjectMeta> sameUser(KvUser user, Context<KvUser> context) {
    return context
        .getPrimaryCache()
        .list(user.getMetadata().getNamespace())
        .filter(other ->
            other.getSpec().cluster.equals(user.getSpec().cluster)
                && name(other).equals(name(user)))
        .filter(other -> !other.isMarkedForDeletion())
        .map(KvUser::getMetadata);
  }
}
