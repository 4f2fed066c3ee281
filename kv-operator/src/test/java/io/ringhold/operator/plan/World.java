package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.objects.VolumeSpec;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.Level;
import io.ringhold.operator.observe.KvView.State;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.ReplicationCheck;
import io.ringhold.operator.report.StatusReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Kubernetes and a cluster, as far as the operator can see and change them, in memory: a stateful
/// set's controller, local volumes that are bound to machines, members that join, wait, drain and
/// are removed, and shards that move. Breaks a test when something is destroyed that must not be.
final class World {
  static final int SHARDS = 6;
  static final int COPIES = 3;
  static final String CLUSTER_INFO = "ConfigMaporders-cluster-info";
  static final String BUDGET = "PodDisruptionBudgetorders";

  /// The only plan of a recovery, and the cluster id that servers derive from it.
  static final String PLAN = "0123456789abcdef";

  static final String RECOVERED_ID = "4032af8d-6103-3123-906e-58e067140cc5";

  enum Confirmation {
    NONE,
    WAITING,
    ENDED,
    DECIDED
  }

  /// What the servers have made of [#PLAN].
  Confirmation confirmation = Confirmation.NONE;

  /// Keeps a confirmed recovery from its decision.
  boolean survivorsWait;

  /// If set, each confirmation fails with this reason.
  String confirmationFailure = "";

  /// If set, each cancellation fails with this reason.
  String cancellationFailure = "";

  /// Whether each failed confirmation also reports that a member may have stored the plan.
  boolean isConfirmationUnanswered;

  /// A pod that has a machine is not up at once.
  private static final int START_ROUNDS = 2;

  static final class Disk {
    final String uid;

    /// Null until a pod that uses it has found a machine.
    @Nullable String machine;

    @Nullable String storeId;
    @Nullable String noted;
    boolean terminating;
    boolean unprotected;
    boolean provided;
    boolean ownedBySet;
    final Set<ClaimMark> marks = EnumSet.noneOf(ClaimMark.class);
    final String storageClass;
    long requestedBytes;
    long bytes;
    @Nullable VolumeSpec notedStorage;
    int roundsGrown;
    @Nullable Instant deviceGrownAt;

    Disk(String uid, PersistentVolumeClaim template) {
      this.uid = uid;
      VolumeSpec asked = VolumeSpec.requestedBy(template);
      storageClass = Objects.requireNonNullElse(asked.storageClass(), StorageDriver.DEFAULT_CLASS);
      requestedBytes = asked.bytes();
      bytes = asked.bytes();
      notedStorage = VolumeSpec.notedOn(template).orElse(null);
      Stream.of(ClaimMark.values())
          .filter(mark -> template.getMetadata().getAnnotations().containsKey(mark.annotation()))
          .forEach(marks::add);
    }

    boolean meets(VolumeSpec wanted) {
      return bytes <= wanted.bytes()
          && (wanted.storageClass() == null || wanted.storageClass().equals(storageClass));
    }
  }

  static final class Running {
    final String uid;
    final String revision;
    final Instant createdAt;
    @Nullable String machine;
    @Nullable Instant unschedulableSince;
    @Nullable String stuck;
    int lastExitCode;

    /// It runs and votes, and something keeps it from being ready.
    boolean unready;

    int startsIn = START_ROUNDS;
    int founders;
    boolean reachesFounder = true;

    Running(String uid, String revision, Instant createdAt) {
      this.uid = uid;
      this.revision = revision;
      this.createdAt = createdAt;
    }

    boolean runs() {
      return machine != null && stuck == null && startsIn == 0;
    }
  }

  record Store(String name, String storeId, State state) {}

  Instant now = Instant.parse("2026-11-21T00:00:00Z");
  final KvCluster cluster = new KvCluster();
  final Map<String, HasMetadata> objects = new LinkedHashMap<>();

  /// What other applications have under names of ours.
  final List<HasMetadata> others = new ArrayList<>();

  final TreeMap<Integer, Disk> disks = new TreeMap<>();
  final TreeMap<Integer, Running> pods = new TreeMap<>();
  final Set<String> machines = new HashSet<>();

  /// The zones of machines. One that is not listed has a zone of its own.
  final Map<String, String> zones = new HashMap<>();

  /// Whether a machine joins and another one leaves in every round, as under an autoscaler.
  boolean machinesChurn;

  /// Machines that take no new pod.
  final Set<String> cordoned = new HashSet<>();

  final List<Store> members = new ArrayList<>();

  /// Of each shard the disks that hold it.
  final List<List<String>> placement = new ArrayList<>();

  /// Disks that copy their shards, with the rounds that this still takes.
  final Map<String, Integer> copying = new HashMap<>();

  /// Disks whose replicas are damaged. Their pods are ready, because they forward requests.
  final Set<String> damaged = new HashSet<>();

  /// How long a new disk copies the shards of the one that it replaces.
  int roundsToCopy;

  /// As with the servers of earlier releases.
  boolean isReadyWhileCopying;

  final Carts carts = new Carts(this);
  final List<String> violations = new ArrayList<>();
  String clusterId = "cluster-1";
  String brokenVersion = "";
  boolean blind;

  /// Whether a person has run `kv-server init` in the first pod.
  boolean hasRunInit;

  final StorageDriver driver = new StorageDriver(this);

  /// What each member stores; null for servers that are too old to report it.
  KvView.@Nullable DiskUse diskUse = new KvView.DiskUse(100L << 20, 256L << 20);

  /// Verbs are answered with an error.
  boolean refusing;

  /// The reason with which another number of replicas is refused.
  @Nullable String replicationRefusal;

  /// Whether moves that add or remove replicas are open.
  boolean resizing;

  int replication = COPIES;
  long epoch = 1;
  int moves;
  int uids;
  int limit = 1;

  World(int replicas) {
    cluster.setMetadata(
        new ObjectMetaBuilder()
            .withName("orders")
            .withNamespace("shop")
            .withUid("u")
            .withGeneration(1L)
            .build());
    KvClusterSpec spec = cluster.getSpec();
    spec.version = "1";
    spec.allowUnauthenticated = true;
    spec.replicas = replicas;
    spec.shards = SHARDS;
    spec.storage.size = new Quantity("1Gi");
    spec.failover.afterSeconds = 30;
    for (int i = 0; i < 9; i++) {
      machines.add("m" + i);
    }
  }

  String uid() {
    return "uid-" + uids++;
  }

  // What the operator does.

  /// False when it is refused.
  boolean apply(Action action) {
    switch (action) {
      case Action.Nothing() -> {}
      case Action.Apply(StatefulSet set) -> put(set);
      case Action.Apply(var object) -> put(object);
      case Action.EnableTls() -> cluster.getSpec().tls = new KvClusterSpec.Tls();
      case Action.Shrink(var set) -> put(set);
      case Action.DeletePod(var name, var uid) -> deletePod(ResourceNames.ordinal(name), uid);
      case Action.EvictPod(var name, var uid) -> {
        return evict(ResourceNames.ordinal(name), uid);
      }
      case Action.FreeVolume(var name, var uid) -> {
        return evict(ResourceNames.ordinal(name), uid);
      }
      case Action.DeleteVolume(var name, var uid) -> deleteVolume(ResourceNames.ordinal(name), uid);
      case Action.NoteDisk(var name, var uid, var storeId) -> {
        Disk disk = disks.get(ResourceNames.ordinal(name));
        if (disk != null && disk.uid.equals(uid)) {
          disk.noted = storeId;
        }
      }
      case Action.NoteStorage(var name, var uid, var storage) -> {
        Disk disk = disks.get(ResourceNames.ordinal(name));
        if (disk != null && disk.uid.equals(uid)) {
          disk.notedStorage = storage;
        }
      }
      case Action.MarkVolume(var name, var uid, var mark) -> {
        Disk disk = disks.get(ResourceNames.ordinal(name));
        if (disk != null && disk.uid.equals(uid)) {
          disk.marks.add(mark);
        }
      }
      case Action.ProtectVolume(var name, var uid) -> {
        Disk disk = disks.get(ResourceNames.ordinal(name));
        if (disk != null && disk.uid.equals(uid)) {
          disk.unprotected = false;
        }
      }
      case Action.GrowVolume(var name, var uid, var size) -> {
        Disk disk = disks.get(ResourceNames.ordinal(name));
        if (disk != null && disk.uid.equals(uid)) {
          disk.requestedBytes = bytes(new Quantity(size));
        }
      }
      case Action.DeleteService(var name, _) -> objects.remove("Service" + name);
      case Action.ForgetSet _ -> objects.remove("StatefulSetorders");
      case Action.DrainMember(var name, var at) -> {
        long others =
            members.stream()
                .filter(m -> m.state() == State.ACTIVE && !m.name().equals(name))
                .count();
        return others >= replication && change(at, () -> turn(name, State.DRAINING));
      }
      case Action.UndrainMember(var name, var at) -> {
        return change(at, () -> turn(name, State.ACTIVE));
      }
      case Action.BeginMaintenance(var name, var at) -> {
        return change(at, () -> turn(name, State.MAINTENANCE));
      }
      case Action.EndMaintenance(var name, var at) -> {
        return change(at, () -> turn(name, State.ACTIVE));
      }
      case Action.RemoveMember(var name, var at) -> {
        return members.stream()
                .anyMatch(m -> m.name().equals(name) && belongs(m) && runs(m.storeId()))
            && change(at, () -> remove(name));
      }
      case Action.ReplaceMember(var name, var with, var at) -> {
        return change(at, () -> replace(name, with));
      }
      case Action.SetReplication(var replicas, var at) -> {
        return check(replicas) instanceof ReplicationCheck.Accepted
            && change(
                at,
                () -> {
                  replication = replicas;
                  resizing = true;
                });
      }
      case Action.ConfirmRecovery _, Action.CancelRecovery _ -> {
        return recover(action);
      }
      case Action.Rebalance(var at) -> {
        return change(at, () -> moves = imbalance());
      }
      case Action.LimitMoves(var atOnce, _, var at) -> {
        return atOnce > 0 && change(at, () -> limit = atOnce);
      }
    }
    return true;
  }

  void applyBackgroundWrites(ObservedState seen) {
    BackgroundWrites.of(seen).forEach(this::put);
  }

  /// Why a confirmation or a cancellation would fail; empty if it would not.
  String recoveryFailure(Action action) {
    if (blind || members.stream().noneMatch(m -> runs(m.storeId()))) {
      return "UNAVAILABLE";
    }
    if (!(action instanceof Action.ConfirmRecovery(var planId))) {
      if (!cancellationFailure.isEmpty()) {
        return cancellationFailure;
      }
      return switch (action.equals(new Action.CancelRecovery(PLAN))
          ? confirmation
          : Confirmation.NONE) {
        case NONE -> "UNKNOWN_PLAN";
        case WAITING, ENDED -> "";
        case DECIDED -> "ALREADY_DECIDED";
      };
    }
    if (!confirmationFailure.isEmpty()) {
      return confirmationFailure;
    }
    if (planId.equals(PLAN) && confirmation != Confirmation.NONE) {
      return confirmation == Confirmation.ENDED ? "PLAN_ENDED" : "";
    }
    if (quorum(metaVoters())) {
      return "MAJORITY_ANSWERS";
    }
    return planId.equals(PLAN) ? "" : "PLAN_CHANGED";
  }

  private boolean recover(Action action) {
    if (!recoveryFailure(action).isEmpty()) {
      return false;
    }
    if (action instanceof Action.CancelRecovery) {
      confirmation = Confirmation.ENDED;
    } else if (survivorsWait) {
      confirmation = Confirmation.WAITING;
    } else if (confirmation != Confirmation.DECIDED) {
      foundRecoveredCluster();
    }
    return true;
  }

  private void foundRecoveredCluster() {
    confirmation = Confirmation.DECIDED;
    clusterId = RECOVERED_ID;
    members.replaceAll(
        m -> runs(m.storeId()) ? m : new Store(m.name(), m.storeId(), State.REMOVED));
    placement.replaceAll(_ -> new ArrayList<>(metaVoters().subList(0, 1)));
    carts.follow();
    resizing = true;
    pods.values().forEach(pod -> pod.startsIn = START_ROUNDS);
  }

  private void put(HasMetadata object) {
    objects.put(object.getKind() + object.getMetadata().getName(), object);
  }

  private boolean change(long at, Runnable change) {
    if (refusing || at != epoch || !quorum(metaVoters())) {
      return false;
    }
    epoch++;
    change.run();
    carts.follow();
    return true;
  }

  /// The disruption budget lets one go when all others are ready, and whoever has no machine.
  /// Kubernetes takes the number of pods from the stateful set, so a missing one is not ready.
  private boolean evict(int ordinal, String uid) {
    Running pod = pods.get(ordinal);
    int expected = objects.containsKey("StatefulSetorders") ? set().getSpec().getReplicas() : 0;
    boolean othersReady =
        Stream.concat(pods.keySet().stream(), IntStream.range(0, expected).boxed())
            .allMatch(other -> other == ordinal || isReady(other));
    if (pod == null
        || (pod.machine != null && isInBudget(ordinal) && (!othersReady || isBudgetClosed()))) {
      return false;
    }
    deletePod(ordinal, uid);
    return true;
  }

  boolean isBudgetClosed() {
    return objects.get(BUDGET) instanceof PodDisruptionBudget budget
        && budget.getSpec().getMaxUnavailable().getIntVal() == 0;
  }

  private boolean isInBudget(int ordinal) {
    return !(objects.get(BUDGET) instanceof PodDisruptionBudget budget)
        || budget.getSpec().getSelector().getMatchExpressions().stream()
            .noneMatch(rule ->
                rule.getOperator().equals("NotIn")
                    && rule.getValues().contains("orders-" + ordinal));
  }

  private void deletePod(int ordinal, String uid) {
    Running pod = pods.get(ordinal);
    if (pod == null || !pod.uid.equals(uid)) {
      return;
    }
    List<List<String>> served = placement.stream().filter(this::quorum).toList();
    pods.remove(ordinal);
    if (!served.stream().allMatch(this::quorum)) {
      violations.add("orders-%d was ended, whose vote a shard needs".formatted(ordinal));
    }
  }

  boolean isReady(int ordinal) {
    Running pod = pods.get(ordinal);
    return pod != null
        && pod.runs()
        && pod.reachesFounder
        && !pod.unready
        && !awaitsItsShards(ordinal)
        && !isInMaintenance(ordinal);
  }

  private boolean awaitsItsShards(int ordinal) {
    return disks.get(ordinal) instanceof Disk disk
        && disk.storeId instanceof String store
        && ((copying.containsKey(store) && !isReadyWhileCopying)
            || members.contains(new Store("orders-" + ordinal, store, State.WAITING)));
  }

  /// What Kubernetes does with the volume behind a claim that is gone.
  private void forget(Disk disk) {
    String store = disk.storeId;
    if (store != null
        && placement.stream()
            .anyMatch(stores -> stores.contains(store) && !hasMajorityWithout(stores, store))) {
      violations.add("with the disk %s a shard lost its majority for good".formatted(store));
    }
    if (store != null) {
      carts.lose(store);
    }
  }

  private boolean hasMajorityWithout(List<String> stores, String lost) {
    return stores.stream().filter(s -> !s.equals(lost) && exists(s)).count() > stores.size() / 2;
  }

  boolean exists(String store) {
    return disks.values().stream().anyMatch(d -> store.equals(d.storeId) && exists(d));
  }

  private boolean exists(Disk disk) {
    return disk.machine != null && machines.contains(disk.machine);
  }

  private void deleteVolume(int ordinal, String uid) {
    Disk disk = disks.get(ordinal);
    if (disk == null || !disk.uid.equals(uid)) {
      return;
    }
    String store = disk.storeId;
    if (store == null && !disk.terminating && exists(disk)) {
      violations.add("the volume %s was deleted, on which nothing was yet".formatted(uid));
    }
    boolean needed =
        store != null && members.stream().anyMatch(m -> m.storeId().equals(store) && belongs(m));
    boolean givenUp =
        (store != null && cluster.getSpec().replaceDisks.contains(store))
            || !disk.meets(VolumeSpec.of(cluster.getSpec().storage));
    if (needed && exists(disk) && !givenUp) {
      violations.add("the volume of %s was deleted, which is a member's".formatted(store));
    }
    if (store != null && isLastCopy(store)) {
      violations.add("the last copy of something was on " + store);
    }
    disk.terminating = true;
  }

  private boolean isLastCopy(String store) {
    return placement.stream()
        .anyMatch(stores ->
            stores.contains(store)
                && stores.stream().filter(s -> !s.equals(store)).noneMatch(this::isThere));
  }

  /// On a machine that exists, on a volume that nobody deletes.
  private boolean isThere(String store) {
    return disks.values().stream()
        .anyMatch(d -> store.equals(d.storeId) && !d.terminating && exists(d));
  }

  private void turn(String name, State state) {
    members.replaceAll(
        m -> m.name().equals(name) && belongs(m) ? new Store(name, m.storeId(), state) : m);
  }

  private void remove(String name) {
    Store member = member(name);
    if (load(member.storeId()) > 0 || carts.isOn(member.storeId())) {
      violations.add(name + " was removed while it held replicas");
    }
    turn(name, State.REMOVED);
  }

  private void replace(String name, String with) {
    Store old = member(name);
    resizing = false;
    carts.lose(old.storeId());
    if (!with.isEmpty()) {
      if (load(old.storeId()) > 0 || runs(old.storeId())) {
        violations.add("%s was removed, which is needed".formatted(name));
      }
      turn(name, State.REMOVED);
      return;
    }
    Store fresh =
        members.stream()
            .filter(m -> m.name().equals(name) && m.state() == State.WAITING)
            .findFirst()
            .orElseThrow();
    members.remove(fresh);
    members.replaceAll(m -> m.equals(old) ? new Store(name, m.storeId(), State.REMOVED) : m);
    members.add(new Store(name, fresh.storeId(), State.ACTIVE));
    if (roundsToCopy > 0) {
      copying.put(fresh.storeId(), roundsToCopy);
    }
    for (List<String> stores : placement) {
      stores.replaceAll(store -> store.equals(old.storeId()) ? fresh.storeId() : store);
    }
  }

  // What goes on by itself.

  /// The stateful set's controller, the scheduler and the nodes.
  void kubernetes() {
    if (machinesChurn) {
      machines.removeIf(machine -> machine.startsWith("spot-"));
      String joining = "spot-" + uids++;
      machines.add(joining);
      cordoned.add(joining);
    }
    driver.grow();
    StatefulSet set =
        (StatefulSet)
            objects.values().stream()
                .filter(StatefulSet.class::isInstance)
                .findFirst()
                .orElse(null);
    if (set == null) {
      return;
    }
    pods.values()
        .forEach(pod -> {
          if (pod.machine != null && !machines.contains(pod.machine)) {
            pod.machine = null;
            pod.unschedulableSince = now;
          }
        });
    int size = set.getSpec().getReplicas();
    pods.keySet().removeIf(ordinal -> ordinal >= size);
    disks
        .entrySet()
        .removeIf(d -> {
          boolean gone = d.getValue().terminating && !pods.containsKey(d.getKey());
          if (gone) {
            forget(d.getValue());
          }
          return gone;
        });
    for (int i = 0; i < size; i++) {
      Disk disk = disks.get(i);
      if (pods.containsKey(i) || (disk != null && disk.terminating)) {
        continue;
      }
      Running pod = new Running(uid(), ObjectSync.revision(set), now);
      pod.stuck =
          set.getSpec()
                  .getTemplate()
                  .getSpec()
                  .getContainers()
                  .getFirst()
                  .getImage()
                  .endsWith(":" + brokenVersion)
              ? "ErrImagePull"
              : null;
      pod.founders =
          Integer.parseInt(
              set.getMetadata().getAnnotations().getOrDefault(ResourceNames.FOUNDERS, "0"));
      pods.put(i, pod);
    }
    pods.forEach(this::schedule);
  }

  private void schedule(int ordinal, Running pod) {
    if (pod.machine != null) {
      pod.startsIn = Math.max(0, pod.startsIn - 1);
      return;
    }
    var template = set().getSpec().getVolumeClaimTemplates().getFirst();
    Disk disk = disks.computeIfAbsent(ordinal, _ -> new Disk(uid(), template));
    if (disk.machine == null && !disk.terminating && driver.provisions(disk.storageClass)) {
      disk.machine = freeMachine();
    }
    if (exists(disk) && !cordoned.contains(disk.machine)) {
      pod.machine = disk.machine;
      pod.unschedulableSince = null;
      pod.startsIn = START_ROUNDS;
    } else if (pod.unschedulableSince == null) {
      pod.unschedulableSince = now;
    }
  }

  StatefulSet set() {
    return (StatefulSet) Objects.requireNonNull(objects.get("StatefulSetorders"));
  }

  private static long bytes(Quantity size) {
    return Quantity.getAmountInBytes(size).longValue();
  }

  /// One member on each machine; null when there is no machine left.
  private @Nullable String freeMachine() {
    return machines.stream()
        .sorted()
        .filter(m -> !cordoned.contains(m))
        .filter(m -> disks.values().stream().noneMatch(d -> m.equals(d.machine)))
        .filter(this::keepsSpread)
        .findFirst()
        .orElse(null);
  }

  /// Whether one more member on this machine meets the pods' required spread over zones. Like the
  /// scheduler, it counts only zones that have machines, unless they are fewer than `minDomains`.
  private boolean keepsSpread(String machine) {
    List<String> present = machines.stream().map(this::zoneOf).distinct().toList();
    long fewest = present.stream().mapToLong(this::membersIn).min().orElse(0);
    return set().getSpec().getTemplate().getSpec().getTopologySpreadConstraints().stream()
        .filter(rule -> rule.getWhenUnsatisfiable().equals("DoNotSchedule"))
        .map(rule ->
            present.size() < Objects.requireNonNullElse(rule.getMinDomains(), 1) ? 0 : fewest)
        .allMatch(minimum -> membersIn(zoneOf(machine)) <= minimum);
  }

  private long membersIn(String zone) {
    return disks.values().stream()
        .filter(d -> d.machine != null && zoneOf(d.machine).equals(zone))
        .count();
  }

  private String zoneOf(String machine) {
    return zones.getOrDefault(machine, "zone-" + machine);
  }

  // What people do.

  /// `kubectl delete kvc` and `kubectl create`: Kubernetes collects all but the volumes.
  void createAgain() {
    objects.clear();
    pods.clear();
    cluster.getMetadata().setUid(uid());
    cluster.setStatus(null);
  }

  /// `kubectl drain` of the pod's machine. Returns false when the eviction is refused.
  boolean drain(int ordinal) {
    int complete = carts.fewestComplete();
    boolean isEvicted = pods.get(ordinal) instanceof Running pod && evict(ordinal, pod.uid);
    if (carts.fewestComplete() < Math.min(complete, carts.n - 1)) {
      violations.add("orders-%d was evicted, which an AVAILABLE shard needs".formatted(ordinal));
    }
    return isEvicted;
  }

  /// `kubectl delete pvc`: each volume stays while a pod uses it.
  void deleteClaims() {
    disks.values().forEach(disk -> disk.terminating = true);
  }

  /// Members found the cluster, join it, and carry out its moves.
  void servers() {
    pods.forEach((ordinal, pod) -> {
      Disk disk = disks.get(ordinal);
      if (pod.runs() && disk != null && disk.storeId == null) {
        pod.reachesFounder =
            (placement.isEmpty() && (hasRunInit || permitsFounding()))
                || members.stream()
                    .anyMatch(
                        m -> ResourceNames.ordinal(m.name()) < pod.founders && runs(m.storeId()));
        if (pod.reachesFounder) {
          join(disk, "orders-" + ordinal);
        } else if (pod.founders == 1 && ordinal == 0) {
          // It would found the cluster a second time.
          pod.stuck = "CrashLoopBackOff";
          pod.lastExitCode = 1;
        }
      }
    });
    if (placement.isEmpty() && members.size() >= cluster.getSpec().replicas) {
      for (int shard = 0; shard < SHARDS; shard++) {
        List<String> stores = new ArrayList<>();
        for (int copy = 0; copy < replication; copy++) {
          stores.add(members.get((shard + copy) % members.size()).storeId());
        }
        placement.add(stores);
      }
      carts.create();
    }
    // One of a name that is free now is let in.
    if (quorum(metaVoters())) {
      members.replaceAll(m ->
          m.state() == State.WAITING
                  && members.stream().noneMatch(o -> o.name().equals(m.name()) && belongs(o))
              ? new Store(m.name(), m.storeId(), State.ACTIVE)
              : m);
      moveOne();
      carts.fill();
      copying.replaceAll((store, rounds) -> runs(store) ? rounds - 1 : rounds);
      copying.values().removeIf(rounds -> rounds <= 0);
    }
  }

  boolean permitsFounding() {
    return objects.get(CLUSTER_INFO) instanceof ConfigMap info
        && info.getData().containsKey("init");
  }

  private void join(Disk disk, String name) {
    if (!placement.isEmpty() && !quorum(metaVoters())) {
      return;
    }
    disk.storeId = "store-" + uids++;
    members.removeIf(m -> m.name().equals(name) && m.state() == State.WAITING);
    boolean taken = members.stream().anyMatch(m -> m.name().equals(name) && belongs(m));
    members.add(new Store(name, disk.storeId, taken ? State.WAITING : State.ACTIVE));
    epoch++;
  }

  private void moveOne() {
    List<String> active =
        members.stream()
            .filter(m -> m.state() != State.DRAINING && belongs(m) && runs(m.storeId()))
            .map(Store::storeId)
            .sorted(Comparator.comparingLong(this::load))
            .toList();
    if (resizing && resizeOne(active)) {
      epoch++;
      return;
    }
    for (List<String> stores : placement) {
      for (Store member : members) {
        String to = active.stream().filter(s -> !stores.contains(s)).findFirst().orElse(null);
        if (to != null
            && stores.contains(member.storeId())
            && (member.state() == State.DRAINING
                || (moves > 0 && load(member.storeId()) > load(to) + 1))) {
          stores.replaceAll(store -> store.equals(member.storeId()) ? to : store);
          epoch++;
          moves = Math.max(0, moves - 1);
          return;
        }
      }
    }
    moves = 0;
  }

  /// @param active the disks that can take a replica, the emptiest first
  private boolean resizeOne(List<String> active) {
    for (List<String> stores : placement.stream().filter(this::quorum).toList()) {
      if (stores.size() > replication) {
        return stores.remove(
            stores.stream().filter(s -> !runs(s)).findFirst().orElse(stores.getLast()));
      }
      var free = active.stream().filter(s -> !stores.contains(s)).findFirst();
      if (stores.size() < replication && free.isPresent()) {
        return stores.add(free.get());
      }
    }
    resizing = !hasReplicas(replication);
    return false;
  }

  boolean hasReplicas(int count) {
    return placement.stream().allMatch(stores -> stores.size() == count);
  }

  private ReplicationCheck check(int wanted) {
    if (wanted == replication && (open() > 0 || hasReplicas(wanted))) {
      return new ReplicationCheck.NotNeeded();
    }
    String reason = replicationRefusal;
    if (members.stream().filter(m -> m.state() == State.ACTIVE).count() < wanted) {
      reason = "TOO_FEW_NODES";
    } else if (open() > 0 && !resizing) {
      reason = "MOVE_RUNNING";
    }
    return reason == null
        ? new ReplicationCheck.Accepted()
        : new ReplicationCheck.Refused(reason, "refused");
  }

  private long load(String store) {
    return placement.stream().filter(stores -> stores.contains(store)).count();
  }

  private int imbalance() {
    List<Long> loads =
        members.stream()
            .filter(m -> m.state() == State.ACTIVE)
            .map(m -> load(m.storeId()))
            .sorted()
            .toList();
    return loads.isEmpty() || loads.getLast() - loads.getFirst() < 2 ? 0 : 2;
  }

  // What can be seen.

  ObservedState seen() {
    Instant at = now;
    List<KubeView.Pod> podsSeen =
        pods.entrySet().stream()
            .map(e ->
                new KubeView.Pod(
                    e.getKey(),
                    "orders-" + e.getKey(),
                    e.getValue().uid,
                    e.getValue().machine,
                    e.getValue().machine == null ? null : "198.18.0.1",
                    isReady(e.getKey()),
                    false,
                    e.getValue().revision,
                    e.getValue().unschedulableSince,
                    e.getValue().stuck,
                    e.getValue().lastExitCode,
                    e.getValue().createdAt))
            .toList();
    List<KubeView.Volume> volumes =
        disks.entrySet().stream()
            .map(e ->
                new KubeView.Volume(
                    e.getKey(),
                    "data-orders-" + e.getKey(),
                    e.getValue().uid,
                    e.getValue().terminating,
                    e.getValue().machine == null,
                    false,
                    isHomeless(e.getKey()) ? driver.labelOf(e.getValue().machine) : null,
                    e.getValue().noted,
                    new VolumeSpec(e.getValue().requestedBytes, e.getValue().storageClass),
                    e.getValue().notedStorage,
                    e.getValue().machine == null ? 0 : e.getValue().bytes,
                    driver.expansion(e.getValue()),
                    e.getValue().unprotected,
                    e.getValue().provided,
                    e.getValue().ownedBySet,
                    Set.copyOf(e.getValue().marks)))
            .toList();
    List<KubeView.Machine> machinesSeen =
        machines.stream()
            .map(m -> new KubeView.Machine(m, driver.labels(m), zoneOf(m), false))
            .toList();
    return new ObservedState(
        at,
        cluster,
        new KubeView(
            List.copyOf(objects.values()),
            others,
            List.of(),
            podsSeen,
            volumes,
            machinesSeen,
            cluster.getSpec().storage.storageClassName == null
                || driver.classes.contains(cluster.getSpec().storage.storageClassName),
            tls()),
        view());
  }

  /// The stage is that of the template, so a change to TLS does not wait for the pods here.
  private KubeView.Tls tls() {
    return cluster.getSpec().tls == null
        ? KubeView.Tls.NONE
        : new KubeView.Tls(
            (Secret) objects.get("Secretorders-tls"),
            null,
            objects.containsKey("StatefulSetorders") ? stage() : TlsStage.REFUSE,
            KubeView.Tls.SPREAD,
            List.of(),
            List.of());
  }

  TlsStage stage() {
    return TlsStage.of(set().getSpec().getTemplate().getSpec());
  }

  private boolean isHomeless(int ordinal) {
    Running pod = pods.get(ordinal);
    return pod != null && pod.unschedulableSince != null;
  }

  void report(ObservedState seen, Plan plan) {
    cluster.setStatus(StatusReport.of(seen, plan.operation(), null));
  }

  private KvView view() {
    if (blind || placement.isEmpty() || !quorum(metaVoters())) {
      return new KvView.Unknown("nobody answers");
    }
    List<KvView.Shard> health = new ArrayList<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      health.add(shard(shard, placement.get(shard)));
    }
    health.add(shard(-1, metaVoters()));
    Level worst =
        Stream.concat(health.stream().map(KvView.Shard::level), Stream.of(carts.level()))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    boolean allAnswer = members.stream().filter(this::belongs).allMatch(m -> runs(m.storeId()));
    return new KvView.Known(
        clusterId,
        epoch,
        replication,
        check(cluster.getSpec().replicationFactor),
        "orders-0",
        worst == Level.WHOLE && !allAnswer ? Level.AT_RISK : worst,
        members.stream()
            .map(m ->
                new KvView.Member(
                    m.name(),
                    m.storeId(),
                    m.state(),
                    "",
                    "1",
                    runs(m.storeId()),
                    runs(m.storeId()),
                    (int) load(m.storeId()),
                    0,
                    copying.containsKey(m.storeId()),
                    runs(m.storeId()) ? diskUse : null))
            .toList(),
        health,
        carts.seen(),
        open(),
        imbalance(),
        false,
        limit,
        /* knowsAutomaticMoves= */ false,
        0,
        List.of());
  }

  private boolean isInMaintenance(int ordinal) {
    return members.stream()
        .anyMatch(m -> m.name().equals("orders-" + ordinal) && m.state() == State.MAINTENANCE);
  }

  private int open() {
    long draining =
        members.stream()
            .filter(m -> m.state() == State.DRAINING)
            .mapToLong(m -> load(m.storeId()))
            .sum();
    return moves + (int) draining + (resizing ? 1 : 0);
  }

  private KvView.Shard shard(int number, List<String> stores) {
    List<String> names = stores.stream().map(this::nameOf).toList();
    List<String> current = stores.stream().filter(this::isCurrent).map(this::nameOf).toList();
    Level level =
        current.size() == stores.size() && (number < 0 || stores.size() >= replication)
            ? Level.WHOLE
            : current.size() > stores.size() / 2 ? Level.AT_RISK : Level.UNAVAILABLE;
    return new KvView.Shard(number, level, names, current, level.toString());
  }

  String nameOf(String store) {
    return members.stream()
        .filter(m -> m.storeId().equals(store))
        .map(Store::name)
        .findFirst()
        .orElse("?");
  }

  private List<String> metaVoters() {
    return members.stream().filter(this::belongs).map(Store::storeId).limit(3).toList();
  }

  private boolean quorum(List<String> stores) {
    return stores.stream().filter(this::isCurrent).count() > stores.size() / 2;
  }

  private boolean isCurrent(String store) {
    return runs(store) && !copying.containsKey(store) && !damaged.contains(store);
  }

  boolean runs(String store) {
    return disks.entrySet().stream()
        .anyMatch(d ->
            store.equals(d.getValue().storeId)
                && pods.containsKey(d.getKey())
                && pods.get(d.getKey()).runs());
  }

  boolean isWhole() {
    return seen().kv() instanceof KvView.Known known && known.level() == Level.WHOLE;
  }

  boolean belongs(Store member) {
    return member.state().belongs();
  }

  Store member(String name) {
    return members.stream()
        .filter(m -> m.name().equals(name) && belongs(m))
        .findFirst()
        .orElseThrow();
  }
}
