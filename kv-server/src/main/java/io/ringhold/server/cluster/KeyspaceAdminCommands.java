package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;

import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Mode;
import io.ringhold.available.OperationContract;
import io.ringhold.available.Quorums;
import io.ringhold.available.ReplicaSet;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.shard.StorageKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Validates the admin commands on keyspaces, and computes the next cluster document.
public record KeyspaceAdminCommands(ClusterState state, Ceiling ceiling) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([-_a-z0-9]{0,61}[a-z0-9])?");
  private static final int KEYSPACES_MAX = 1_000;

  /// Matches the names of the temporary keyspaces in which restores record their progress.
  private static final Pattern RESTORE_MARKER =
      Pattern.compile("restoring-\\d{8}-.*-\\p{XDigit}{8}");

  /// How many keyspaces that hold the progress of a restore are exempt from the limit on keyspaces,
  /// so that a full cluster can be restored.
  private static final int RESTORE_MARKERS_MAX = 8;

  /// The limit on AVAILABLE keyspaces. Each has eight shards with a Merkle tree and room for hints.
  private static final int AVAILABLE_MAX = 16;

  /// The largest key and value that the server accepts in any keyspace.
  public record Ceiling(int keyBytes, int valueBytes) {}

  public static KeyspaceAdminCommands on(ClusterState state, Ceiling ceiling) {
    return new KeyspaceAdminCommands(state, ceiling);
  }

  /// Creates a keyspace. A size limit of 0 stands for the server's limit.
  public ClusterDecision create(String name, int keyBytesMax, int valueBytesMax) {
    if (!NAME.matcher(name).matches()) {
      return refused(
          "INVALID_NAME",
          "'%s' is no name of a keyspace: 1 to 63 lower-case letters, digits, dashes and underscores",
          name);
    }
    if (state.keyspace(name).isPresent()) {
      return refused("KEYSPACE_EXISTS", "keyspace %s exists already", name);
    }
    List<Keyspace> next = new ArrayList<>(state.keyspaces());
    boolean forgets = state.allows(Feature.LARGE_DATA);
    int places = placesWith(name);
    if (forgets && next.size() >= places) {
      // Reuse a dropped keyspace's slot, but not its id. AVAILABLE ones stay for wasAvailable.
      state.keyspaces().stream()
          .filter(old -> old.dropped() && old.mode() == Mode.STRONG)
          .limit(next.size() - places + 1)
          .forEach(next::remove);
    }
    if (next.size() >= places) {
      return refused(
          "LIMIT_EXCEEDED",
          "a cluster has at most %d keyspaces, %s",
          KEYSPACES_MAX,
          forgets
              ? "dropped AVAILABLE ones included. Drop a STRONG one first"
              : "dropped ones included until all nodes are upgraded");
    }
    int id = Math.toIntExact(state.nextId());
    Keyspace created =
        new Keyspace(name, id, ceiling.keyBytes(), ceiling.valueBytes(), false)
            .withLimits(keyBytesMax, valueBytesMax);
    next.add(created);
    return within(created, next, state.nextId() + 1);
  }

  /// Returns the most keyspaces allowed when `name` is created. Each keyspace that holds the
  /// progress of a restore, `name` included, raises the usual limit by one, up to eight.
  private int placesWith(String name) {
    Stream<String> existing =
        state.keyspaces().stream().filter(one -> !one.dropped()).map(Keyspace::name);
    long markers =
        Stream.concat(existing, Stream.of(name)).filter(RESTORE_MARKER.asMatchPredicate()).count();
    return KEYSPACES_MAX + (int) Math.min(markers, RESTORE_MARKERS_MAX);
  }

  /// Returns the storage key ranges of dropped keyspaces, whose keys may be deleted. Even with a
  /// stale `state` they include no key of a newer keyspace, because ids only rise.
  public static List<KeyRange> droppedKeys(ClusterState state) {
    if (state.keyspaces().size() < KEYSPACES_MAX) {
      return state.keyspaces().stream().filter(Keyspace::dropped).map(Keyspace::range).toList();
    }
    // A full list stays full, and may omit dropped keyspaces. Their ids lie between existing ones.
    IntStream existing =
        state.keyspaces().stream().filter(one -> !one.dropped()).mapToInt(Keyspace::id).sorted();
    int[] ids = IntStream.concat(existing, IntStream.of(Math.toIntExact(state.nextId()))).toArray();
    return IntStream.range(1, ids.length)
        .filter(i -> ids[i - 1] + 1 < ids[i])
        .mapToObj(i -> new KeyRange(StorageKeys.prefix(ids[i - 1] + 1), StorageKeys.prefix(ids[i])))
        .toList();
  }

  /// Whether the name is free but was an AVAILABLE keyspace's, which a stale node may still serve.
  public static boolean wasAvailable(ClusterState state, String name) {
    return state.keyspace(name).isEmpty()
        && state.keyspaces().stream()
            .anyMatch(old -> old.name().equals(name) && old.mode() == Mode.AVAILABLE);
  }

  /// Makes a keyspace AVAILABLE in the change that creates it.
  ///
  /// @param created the result of [#create]
  /// @param n the number of replicas; 0 stands for the cluster's replication factor
  /// @param r the read quorum; 0 stands for a majority of N, as it does for `w`
  public ClusterDecision available(
      ClusterDecision created, ConflictPolicy policy, int n, int r, int w, String secret) {
    if (!(created instanceof ClusterDecision.Accepted(var next))) {
      return created;
    }
    if (!state.allows(Feature.AVAILABLE_KEYSPACES)) {
      return refused(
          "BUILD_TOO_OLD",
          "AVAILABLE keyspaces work once all nodes have reported feature level %d. A new cluster needs a few seconds for that; upgrade an old one",
          Feature.AVAILABLE_KEYSPACES.level());
    }
    if (AvailablePlacement.where(state, _ -> true).size() >= AVAILABLE_MAX) {
      return refused(
          "LIMIT_EXCEEDED", "a cluster has at most %d AVAILABLE keyspaces", AVAILABLE_MAX);
    }
    Keyspace strong = next.keyspaces().getLast();
    int replicas = n == 0 ? state.replicasWanted() : n;
    int majority = replicas / 2 + 1;
    return withQuorums(
        replicas,
        r == 0 ? majority : r,
        w == 0 ? majority : w,
        quorums -> {
          var available =
              new AvailableLayout(
                  policy, quorums, secret, AvailablePlacement.first(state, replicas));
          return new ClusterDecision.Accepted(
              next.withKeyspacesInPlace(change(next, strong, strong.with(available))));
        });
  }

  /// Changes N, R and W of an AVAILABLE keyspace. A 0 leaves that number unchanged.
  public ClusterDecision setQuorums(String name, int n, int r, int w) {
    Keyspace old = state.keyspace(name).orElse(null);
    if (old == null) {
      return unknown(name);
    }
    if (!(old.available()
        instanceof AvailableLayout(var policy, var before, var secret, var shards))) {
      return wrongMode(old, OperationContract.CHOSEN_QUORUM);
    }
    if (n != 0 && n < before.n() && shards.stream().anyMatch(ReplicaSet::isChanging)) {
      return refused(
          "MOVE_RUNNING",
          "replicas of keyspace %s are being added or removed; lower N when that has ended: kv info",
          name);
    }
    return withQuorums(
        n == 0 ? before.n() : n,
        r == 0 ? before.r() : r,
        w == 0 ? before.w() : w,
        quorums ->
            replaced(state, old, old.with(new AvailableLayout(policy, quorums, secret, shards))));
  }

  private ClusterDecision withQuorums(
      int n, int r, int w, Function<Quorums, ClusterDecision> decide) {
    if (n > state.active().size()) {
      return refused(
          "TOO_FEW_NODES",
          "N = %d needs as many nodes, and the cluster has %d",
          n,
          state.active().size());
    }
    return Quorums.problem(n, r, w)
        .<ClusterDecision>map(problem -> refused("LIMIT_EXCEEDED", "%s", problem))
        .orElseGet(() -> decide.apply(new Quorums(n, r, w)));
  }

  private static ClusterDecision wrongMode(Keyspace keyspace, OperationContract verb) {
    return refused("WRONG_MODE", "%s", keyspace.refusal(verb).orElseThrow());
  }

  public ClusterDecision drop(String name) {
    if (name.equals(Keyspace.DEFAULT)) {
      return refused("DEFAULT_KEYSPACE", "the default keyspace cannot be dropped");
    }
    return ofKeyspace(
        name,
        old ->
            new ClusterDecision.Accepted(
                state
                    .withKeyspaces(change(state, old, old.asDropped()), state.nextId())
                    .withAccess(AccessCommands.withoutKeyspace(state.access(), name))
                    .asOneChangeOf(state)));
  }

  /// Changes the size limits of a keyspace's keys and values. A 0 leaves that limit unchanged.
  public ClusterDecision limit(String name, int keyBytesMax, int valueBytesMax) {
    return ofKeyspace(
        name,
        old -> {
          Keyspace limited = old.withLimits(keyBytesMax, valueBytesMax);
          return within(limited, change(state, old, limited), state.nextId());
        });
  }

  /// Sets a keyspace's quota. A changed quota clears its `full` flag until the next count.
  public ClusterDecision setQuota(String name, KeyspaceSize quota) {
    if (quota.bytes() < 0 || quota.keys() < 0) {
      return refused("LIMIT_EXCEEDED", "a limit cannot be negative; 0 means no limit");
    }
    if (!state.allows(Feature.QUOTAS_AND_AUDIT)) {
      return refused(
          "BUILD_TOO_OLD",
          "some nodes run a version that does not know quotas of keyspaces; upgrade them first");
    }
    return ofKeyspace(
        name,
        old ->
            old.mode() == Mode.AVAILABLE
                ? wrongMode(old, OperationContract.QUOTA_OF_A_KEYSPACE)
                : replaced(
                    state, old, old.withQuota(quota, old.full() && quota.equals(old.quota()))));
  }

  /// Sets the `full` flag of the keyspace `counted`, unless its entry in `state` has changed since.
  public static ClusterDecision counted(ClusterState state, Keyspace counted, boolean full) {
    return replaced(state, counted, counted.withQuota(counted.quota(), full));
  }

  private static ClusterDecision replaced(ClusterState state, Keyspace old, Keyspace changed) {
    List<Keyspace> next = change(state, old, changed);
    return new ClusterDecision.Accepted(
        next.equals(state.keyspaces()) ? state : state.withKeyspaces(next, state.nextId()));
  }

  private ClusterDecision ofKeyspace(String name, Function<Keyspace, ClusterDecision> decide) {
    return state.keyspace(name).map(decide).orElseGet(() -> unknown(name));
  }

  private ClusterDecision unknown(String name) {
    return refused("UNKNOWN_KEYSPACE", "there is no keyspace %s", name);
  }

  private ClusterDecision within(Keyspace keyspace, List<Keyspace> all, long nextId) {
    if (keyspace.keyBytesMax() < 1 || keyspace.keyBytesMax() > ceiling.keyBytes()) {
      return outOfRange("keys", keyspace.keyBytesMax(), ceiling.keyBytes());
    }
    if (keyspace.valueBytesMax() < 1 || keyspace.valueBytesMax() > ceiling.valueBytes()) {
      return outOfRange("values", keyspace.valueBytesMax(), ceiling.valueBytes());
    }
    return new ClusterDecision.Accepted(state.withKeyspaces(all, nextId));
  }

  private static ClusterDecision outOfRange(String what, int bytes, int max) {
    return refused("LIMIT_EXCEEDED", "%s of %d bytes: 1 to %d are possible", what, bytes, max);
  }

  private static List<Keyspace> change(ClusterState state, Keyspace old, Keyspace changed) {
    return state.keyspaces().stream()
        .map(keyspace -> keyspace.equals(old) ? changed : keyspace)
        .toList();
  }
}
