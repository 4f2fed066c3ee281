package io.ringhold.operator;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.operator.act.Actuator;
import io.ringhold.operator.act.ConfirmationTracker;
import io.ringhold.operator.admin.AdminCallException;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.RecoveryStatus;
import io.ringhold.operator.backup.RestoreJobRunner;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.observe.NoOpApplyCache;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.Observer;
import io.ringhold.operator.plan.Action;
import io.ringhold.operator.plan.BackgroundWrites;
import io.ringhold.operator.plan.Operation;
import io.ringhold.operator.plan.Plan;
import io.ringhold.operator.plan.Planner;
import io.ringhold.operator.plan.Recovery;
import io.ringhold.operator.plan.RecoveryCancellation;
import io.ringhold.operator.report.EventRecorder;
import io.ringhold.operator.report.OperatorMeters;
import io.ringhold.operator.report.StatusReport;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;

/// Reconciles a KvCluster in rounds: observe, plan, act, report. Kubernetes changes trigger a
/// round; the Ringhold nodes are polled.
///
/// The caches only tell whether a round has anything to write. If it has, it reads everything from
/// the API server and decides again. So an old cache can delay a write, but never cause one.
@ControllerConfiguration(
    name = "kvcluster",
    maxReconciliationInterval =
        @MaxReconciliationInterval(interval = 2, timeUnit = TimeUnit.MINUTES))
@GradualRetry(maxAttempts = -1, initialInterval = 2_000, maxInterval = 60_000)
public final class KvClusterReconciler implements Reconciler<KvCluster> {
  private static final Logger LOG = System.getLogger(KvClusterReconciler.class.getName());
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

  /// The shortest allowed wait for a new CA to reach all pods. The operator copies it once a
  /// minute, and a kubelet renews files within 90 s by default. The rest is a margin.
  private static final Duration TLS_SPREAD_MIN = Duration.ofMinutes(3);

  /// While an operation runs, the caches are bypassed at least this often, so that a stalled watch
  /// of the API server does not hold up a repair.
  private static final Duration WAITS_ON_CACHES = Duration.ofMinutes(1);

  private static final Set<Operation.Type> IDLE =
      Set.of(Operation.Type.None, Operation.Type.Paused, Operation.Type.Hibernated);

  private final Observer observer;
  private final Actuator actuator;
  private final EventRecorder events;
  private final RestoreJobRunner restoreJobs;
  private final OperatorMeters meters;
  private final ConfirmationTracker confirmations = new ConfirmationTracker();

  /// The action that each cluster's last reconciliation planned. A destructive one runs only if
  /// planned twice in a row. An entry stays until uncached reads find nothing to write.
  private final Map<ResourceID, Action> intended = new ConcurrentHashMap<>();

  private final Map<ResourceID, Instant> lastFresh = new ConcurrentHashMap<>();

  @Inject
  KvClusterReconciler(
      KubernetesClient client,
      MeterRegistry registry,
      @ConfigProperty(name = "kv-operator.tls-spread") Optional<Duration> tlsSpread) {
    this(
        client,
        registry,
        new Observer(
            client,
            InstantSource.system(),
            new NoOpApplyCache(),
            tlsSpread.map(KvClusterReconciler::safeSpread).orElse(KubeView.Tls.SPREAD)));
  }

  /// Returns the configured wait for certificates to reach pods, or 5 min if it is under 3 min.
  static Duration safeSpread(Duration asked) {
    if (asked.compareTo(TLS_SPREAD_MIN) >= 0) {
      return asked;
    }
    LOG.log(
        Level.WARNING,
        "KV_OPERATOR_TLS_SPREAD is {0} s, too short for Kubernetes to renew files in pods. The default of 5m applies. Set it to at least 3m",
        asked.toSeconds());
    return KubeView.Tls.SPREAD;
  }

  KvClusterReconciler(KubernetesClient client, MeterRegistry registry, Observer observer) {
    this.observer = observer;
    actuator = new Actuator(client, observer.unchanged());
    restoreJobs = new RestoreJobRunner(client);
    events =
        new EventRecorder(
            client, Optional.ofNullable(System.getenv("HOSTNAME")).orElse(ResourceNames.OPERATOR));
    meters = new OperatorMeters(registry, InstantSource.system());
  }

  @Override
  public UpdateControl<KvCluster> reconcile(KvCluster resource, Context<KvCluster> context) {
    ResourceID id = ResourceID.fromResource(resource);
    // The job of a restore is in no cache.
    return intended.containsKey(id) || isRestoring(resource)
        ? freshRound(id)
        : cachedRound(id, resource).orElseGet(() -> freshRound(id));
  }

  private static boolean isRestoring(KvCluster cluster) {
    return cluster.getSpec().restoreFrom != null
        && (cluster.getStatus() == null || cluster.getStatus().restoreTime == null);
  }

  /// Reconciles from cached objects. Returns empty, so that the caller uses uncached reads, if an
  /// operation runs and the last such reads are over a minute old, or if anything must be written.
  /// That includes the status, because later steps rely on its contents, such as its timestamps.
  private Optional<UpdateControl<KvCluster>> cachedRound(ResourceID id, KvCluster resource) {
    ObservedState cached = observer.fromCaches(resource);
    Plan next = Planner.next(cached);
    KvClusterStatus expected = StatusReport.of(cached, next.operation(), null);
    expected.restoreTime = cached.status().restoreTime;
    boolean waitedLong =
        !IDLE.contains(next.operation().type())
            && lastFresh.getOrDefault(id, Instant.MIN).plus(WAITS_ON_CACHES).isBefore(cached.now());
    if (waitedLong
        || !(next.action() instanceof Action.Nothing)
        || !BackgroundWrites.of(cached).isEmpty()
        || !RecoveryCancellation.due(cached, expected.recovery).isEmpty()
        || !same(cached.status(), expected)) {
      return Optional.empty();
    }
    meters.cluster(cached, expected);
    return Optional.of(UpdateControl.<KvCluster>noUpdate().rescheduleAfter(next.requeueDelay()));
  }

  private UpdateControl<KvCluster> freshRound(ResourceID id) {
    ObservedState seen =
        observer.observe(id.getNamespace().orElseThrow(), id.getName()).orElse(null);
    if (seen == null) {
      intended.remove(id);
      lastFresh.remove(id);
      confirmations.forget(id);
      meters.forget(id.getNamespace().orElse("") + "/" + id.getName());
      return UpdateControl.noUpdate();
    }
    lastFresh.put(id, seen.now());
    confirmations.observe(seen);
    Plan plan = Planner.next(seen);
    Action before = intended.get(id);
    Outcome outcome = act(id, seen, plan.action(), before);
    String error = outcome.error();
    if (error != null && Planner.afterFailure(seen).orElse(null) instanceof Plan instead) {
      plan = instead;
      outcome = act(id, seen, plan.action(), before);
      error =
          "%sthe disruption budget could not be changed, so drain no machine unless `kv health` exits with 0. Other steps go on. Let the operator write the budget: %s"
              .formatted(outcome.error() == null ? "" : outcome.error() + "; also, ", error);
    }
    for (HasMetadata object : BackgroundWrites.of(seen)) {
      String failure = perform(id, seen, new Action.Apply(object)).error();
      error = error == null ? failure : error;
    }
    KvClusterStatus status = StatusReport.of(seen, plan.operation(), error);
    if (outcome.recovery() != null) {
      status.recovery = outcome.recovery();
    }
    for (Action.CancelRecovery cancel : RecoveryCancellation.due(seen, status.recovery)) {
      status.recovery = cancel(id, seen, requireNonNull(status.recovery), cancel);
    }
    restoreJobs.advance(seen, status);
    meters.cluster(seen, status);
    Duration requeueDelay = error == null ? plan.requeueDelay() : AFTER_FAILURE;
    if (same(seen.status(), status) || seen.cluster().isMarkedForDeletion()) {
      intended.remove(id, new Action.Nothing());
      return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(requeueDelay);
    }
    events.tell(seen.cluster(), seen.status(), status, seen.now());
    return UpdateControl.patchStatus(withStatus(id, status)).rescheduleAfter(requeueDelay);
  }

  /// @param error why the step could not be done
  /// @param recovery the answer to the confirmation of a recovery
  private record Outcome(@Nullable String error, @Nullable RecoveryStatus recovery) {
    static final Outcome NONE = new Outcome(null, null);
  }

  /// Runs the action, but a destructive one only if it equals `before`, the last round's action.
  private Outcome act(ResourceID id, ObservedState seen, Action action, @Nullable Action before) {
    intended.put(id, action);
    return action instanceof Action.Nothing || (action.isFinal() && !action.equals(before))
        ? Outcome.NONE
        : perform(id, seen, action);
  }

  private Outcome perform(ResourceID id, ObservedState seen, Action action) {
    confirmations.begin(seen, action);
    try {
      actuator.act(seen, action);
      meters.acted(action);
      LOG.log(Level.INFO, "{0}: {1}", id, describe(action));
      return new Outcome(null, Recovery.succeeded(seen, action));
    } catch (AdminCallException e) {
      meters.refused(e.reason());
      boolean mayBeStored = confirmations.recordFailure(seen, action, e.isUnanswered());
      RecoveryStatus recovery =
          Recovery.failed(seen, action, e.reason(), String.valueOf(e.getMessage()), mayBeStored);
      // The cluster has changed since it was observed, or its survivors restart. Observe again.
      boolean isExpected = e.reason().equals("EPOCH_OLD") || Recovery.isProgressCheck(seen, action);
      return new Outcome(isExpected ? null : e.getMessage(), recovery);
    } catch (KubernetesClientException e) {
      if (Thread.currentThread().isInterrupted()) {
        // A shutdown is no failure of the step. The next operator begins by observing.
        throw e;
      }
      if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
        // The object has changed since it was observed. Observe again.
        return Outcome.NONE;
      }
      meters.failed();
      LOG.log(Level.WARNING, "{0}: {1} failed: {2}", id, describe(action), e.getMessage());
      return new Outcome(e.getStatus() == null ? e.getMessage() : e.getStatus().getMessage(), null);
    }
  }

  /// Sends a cancellation, and returns `status.recovery` after it. A failure is no error of the
  /// round, because it is expected for as long as no member that answers has stored the plan.
  private RecoveryStatus cancel(
      ResourceID id, ObservedState seen, RecoveryStatus before, Action.CancelRecovery action) {
    try {
      actuator.act(seen, action);
      meters.acted(action);
      LOG.log(Level.INFO, "{0}: {1}", id, action);
      return RecoveryCancellation.succeeded(before, action);
    } catch (AdminCallException e) {
      return RecoveryCancellation.failed(
          before, action, e.reason(), String.valueOf(e.getMessage()), seen.now());
    }
  }

  private static String describe(Action action) {
    return switch (action) {
      case Action.Apply(var object) ->
          "Apply " + object.getKind() + " " + object.getMetadata().getName();
      case Action.Shrink(var set) -> "Shrink to " + set.getSpec().getReplicas();
      default -> action.toString();
    };
  }

  private static boolean same(KvClusterStatus before, KvClusterStatus after) {
    return Serialization.asJson(before).equals(Serialization.asJson(after));
  }

  /// Returns a patch with only the status, because all other fields belong to other managers.
  private static KvCluster withStatus(ResourceID id, KvClusterStatus status) {
    KvCluster patch = new KvCluster();
    patch.getMetadata().setNamespace(id.getNamespace().orElseThrow());
    patch.getMetadata().setName(id.getName());
    patch.setSpec(null);
    patch.setStatus(status);
    return patch;
  }

  @Override
  public List<EventSource<?, KvCluster>> prepareEventSources(
      EventSourceContext<KvCluster> context) {
    return observer.informers(context);
  }
}
