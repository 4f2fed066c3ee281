package io.ringhold.server.membership;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.AvailablePlacement;
import io.ringhold.server.cluster.ClusterChangeSummary;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Versioned;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and updates the cluster document, which is one key in a dedicated Raft group, the meta
/// group. Updates use compare-and-set.
///
/// All decisions are made before the log, by whoever leads the group; the log carries their
/// results. So nodes of different builds apply them alike.
public final class MetaGroup {
  private static final Logger LOG = System.getLogger(MetaGroup.class.getName());
  public static final Bytes KEY = Bytes.utf8("cluster");
  private static final int TRIES = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RaftNode raft;
  private final ClusterView view;

  /// The document that was read last. It changes seldom, but is read several times a second.
  private volatile Read.@Nullable Found newest;

  public MetaGroup(RaftNode raft, ClusterView view) {
    this.raft = raft;
    this.view = view;
  }

  /// The result of reading or changing the document.
  public sealed interface Result {
    record Done(ClusterState state) implements Result {}

    record Refused(String reason, String message) implements Result {}

    /// The document could not be read, and nothing was changed.
    record Unknown(String why) implements Result {}

    record Indeterminate(String why) implements Result {}
  }

  private sealed interface Read {
    record Found(ClusterState state, long version) implements Read {}

    record Nothing() implements Read {}

    record Refused(String why) implements Read {}
  }

  public @Nullable Replica replica() {
    return raft.replica(ShardGroup.META);
  }

  public boolean isLedHere() {
    Replica replica = replica();
    return replica != null && replica.leads();
  }

  /// Returns the name of the node that leads the meta group, as far as this node knows.
  public @Nullable String leader() {
    Replica replica = replica();
    return replica == null ? null : replica.leader();
  }

  /// Returns the possibly stale document of the local replica, if it has one, without any RPC.
  Optional<ClusterState> own() throws InterruptedException {
    Replica replica = replica();
    return replica != null
            && read(replica, new ReadLevel.Stale(), Deadline.in(TIMEOUT))
                instanceof Read.Found(var state, var _)
        ? Optional.of(state)
        : Optional.empty();
  }

  /// Reads the document linearizably. It succeeds only on the leader of the meta group.
  public Result confirmed(Deadline deadline) throws InterruptedException {
    return result(readAsLeader(replica(), deadline));
  }

  private static Result result(Read read) {
    return switch (read) {
      case Read.Found(var state, var _) -> new Result.Done(state);
      case Read.Nothing() -> new Result.Unknown("the cluster is being founded");
      case Read.Refused(var why) -> new Result.Unknown(why);
    };
  }

  /// Reads the document, but refuses on a follower, so that only one node at a time acts on it.
  private Read readAsLeader(@Nullable Replica replica, Deadline deadline)
      throws InterruptedException {
    return replica == null || !replica.leads()
        ? new Read.Refused("this node does not lead the meta group")
        : read(replica, new ReadLevel.Linearizable(), deadline);
  }

  /// Writes the first document, if a linearizable read shows that there is none.
  void found(ClusterState first, Deadline deadline) throws InterruptedException {
    Replica replica = replica();
    if (replica != null && readAsLeader(replica, deadline) instanceof Read.Nothing) {
      var _ =
          replica.write(
              new Command.Write(null, List.of(put(first, new Condition.IfAbsent()))), deadline);
    }
  }

  /// Reads the document linearizably, and writes what `decide` makes of it by compare-and-set.
  ///
  /// @param decidedOn the epoch that the caller has seen; at any other epoch nothing is done. Empty
  ///   if the decision is valid at every epoch
  public Result change(
      Optional<Long> decidedOn, Function<ClusterState, ClusterDecision> decide, Deadline deadline)
      throws InterruptedException {
    for (int attempt = 0; attempt < TRIES; attempt++) {
      Replica replica = replica();
      Read read = readAsLeader(replica, deadline);
      if (replica == null || !(read instanceof Read.Found(var state, var version))) {
        return result(read);
      }
      if (decidedOn.isPresent() && decidedOn.get() != state.epoch()) {
        return new Result.Refused(
            "EPOCH_OLD",
            "decided on epoch %d, and the cluster is at epoch %d; look again and decide anew"
                .formatted(decidedOn.get(), state.epoch()));
      }
      switch (decide.apply(state)) {
        case ClusterDecision.Refused(var reason, var message) -> {
          return new Result.Refused(reason, message);
        }
        case ClusterDecision.Accepted(var next) -> {
          if (next.epoch() == state.epoch()) {
            return new Result.Done(state);
          }
          Result swapped =
              swapped(replica, state, version, AvailablePlacement.follow(next), deadline);
          if (swapped instanceof Result.Done) {
            ClusterChangeSummary.between(state, next).forEach(line -> LOG.log(Level.INFO, line));
          }
          if (swapped != null) {
            return swapped;
          }
        }
      }
    }
    return new Result.Unknown("others change the cluster all the time; try again");
  }

  /// Writes `next` by compare-and-set on `version`. Returns null if the stored version differs.
  private @Nullable Result swapped(
      Replica replica, ClusterState stored, long version, ClusterState next, Deadline deadline)
      throws InterruptedException {
    List<Operation> operations = new ArrayList<>();
    operations.add(put(next, new Condition.IfVersion(version)));
    CatalogHistory.row(stored, next, raft.nowMs()).ifPresent(operations::add);
    return switch (replica.write(new Command.Write(null, operations), deadline)) {
      case Outcome.Written _ -> {
        view.offer(next);
        yield new Result.Done(next);
      }
      case Outcome.ConditionFailed _ -> null;
      case Outcome.Refused(var refusal) -> new Result.Unknown(refusal.message());
      case Outcome.Indeterminate(var why) -> new Result.Indeterminate(why);
      default -> throw new IllegalStateException("the shard's answer does not fit the request");
    };
  }

  private static Operation put(ClusterState next, Condition condition) {
    return new Operation.Put(KEY, Bytes.utf8(ClusterStateCodec.encode(next)), condition);
  }

  /// Returns the catalogs from an epoch on, up to that of `present`; empty if the read fails.
  ///
  /// @param present a document that [#confirmed] has returned, after the time `atMs`
  public Optional<List<CatalogHistory.Period>> catalogs(
      long fromEpoch, ClusterState present, long atMs, Deadline deadline)
      throws InterruptedException {
    return replica() instanceof Replica replica
            && replica.read(
                    CatalogHistory.query(fromEpoch, present),
                    new ReadLevel.Linearizable(),
                    deadline)
                instanceof QueryResult.Page page
        ? Optional.of(CatalogHistory.periods(page, present, atMs))
        : Optional.empty();
  }

  /// Reads the document from a replica, and updates the node's [ClusterView] if it is newer.
  private Read read(Replica replica, ReadLevel level, Deadline deadline)
      throws InterruptedException {
    return switch (replica.read(new Query.Get(KEY), level, deadline)) {
      case QueryResult.Value(var _, Versioned(var value, var version, var _), var _) -> {
        Read.Found before = newest;
        if (before != null && before.version() == version) {
          yield before;
        }
        ClusterState state =
            ClusterStateCodec.decode(new String(value.toArray(), StandardCharsets.UTF_8));
        view.offer(state);
        Read.Found found = new Read.Found(state, version);
        newest = found;
        yield found;
      }
      case QueryResult.Value _ -> new Read.Nothing();
      case QueryResult.Refused(var refusal) -> new Read.Refused(refusal.message());
      case QueryResult.Page _, QueryResult.Locked _ ->
          throw new IllegalStateException("not a value");
    };
  }

  /// Writes `next` unless `state` is out of date. Returns false if that failed or is uncertain.
  boolean replace(ClusterState state, ClusterState next) throws InterruptedException {
    Deadline deadline = Deadline.in(Duration.ofSeconds(5));
    return change(Optional.of(state.epoch()), _ -> new ClusterDecision.Accepted(next), deadline)
        instanceof Result.Done;
  }
}
