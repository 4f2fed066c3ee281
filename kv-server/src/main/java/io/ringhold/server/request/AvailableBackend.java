package io.ringhold.server.request;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.ringhold.available.CausalContexts;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Outcome;
import io.ringhold.available.Quorums;
import io.ringhold.available.Range;
import io.ringhold.available.Refusal.Kind;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.Siblings;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.available.ShardId;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Versioned;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The request layer's back end for AVAILABLE keyspaces: leaderless quorum reads and writes.
///
/// @param noRoom returns the refusal if this node's disk is too full for a use, otherwise null
public record AvailableBackend(
    AvailableNode node, String storeId, Function<DiskUse, @Nullable Refusal> noRoom) {
  private static final Receipt NO_RECEIPT = new Receipt(0, 0, 0);

  /// The signers of causal contexts, by keyspace secret. Creating one costs as much as signing.
  private static final LoadingCache<String, CausalContexts> CONTEXTS =
      CacheBuilder.newBuilder()
          .maximumSize(64)
          .build(CacheLoader.from(secret -> new CausalContexts(HexFormat.of().parseHex(secret))));

  In in(Keyspace keyspace, Caller caller) {
    return new In(this, keyspace, requireNonNull(keyspace.available()), caller.call().deadline());
  }

  /// The back end, bound to the keyspace and the deadline of one request.
  record In(
      AvailableBackend keys, Keyspace keyspace, AvailableLayout available, Deadline deadline) {
    /// Returns the quorums of a request. An `r` or `w` of 0 selects the keyspace's default.
    Quorums quorums(int r, int w) {
      Quorums usual = available.quorums();
      RequestLimits.require("the quorum", Integer.toUnsignedLong(r), usual.n(), "replicas");
      RequestLimits.require("the quorum", Integer.toUnsignedLong(w), usual.n(), "replicas");
      return new Quorums(usual.n(), r == 0 ? usual.r() : r, w == 0 ? usual.w() : w);
    }

    CompletableFuture<SiblingValues> get(Bytes key, Quorums quorums) {
      return read(key, quorums).thenApply(siblings -> values(key, siblings));
    }

    private CompletableFuture<Siblings> read(Bytes key, Quorums quorums) {
      return keys.node
          .read(call(shardOf(key), quorums), key)
          .thenApply(outcome -> done(key, outcome));
    }

    CompletableFuture<SiblingValues> update(AvailableWrite update, Quorums quorums, long nowMs) {
      Bytes key = update.key();
      boolean readsFirst =
          update.context().isEmpty()
              && update.takesAway()
              && available.policy() != ConflictPolicy.LAST_WRITE_WINS_MAY_LOSE_DATA;
      CompletableFuture<VersionVector> context =
          readsFirst
              ? read(key, quorums(Math.min(update.w(), available.quorums().r()), 0))
                  .thenApply(Siblings::vector)
              : CompletableFuture.completedFuture(open(key, update.context()));
      return context
          .thenCompose(
              seen -> keys.node.write(call(shardOf(key), quorums), key, update.after(seen), nowMs))
          .thenApply(outcome -> written(update, outcome));
    }

    private SiblingValues written(AvailableWrite update, Outcome outcome) {
      Bytes key = update.key();
      // A replica on a full disk gives no reason, but this node can report that its own is full.
      if (outcome instanceof Outcome.NotApplied(var refusal)
          && refusal.kind() == Kind.UNAVAILABLE
          && keys.noRoom.apply(update.change().removes() ? DiskUse.FREES : DiskUse.GROWS)
              instanceof Refusal noRoom
          && available.shards().get(shardOf(key)).members().stream()
              .anyMatch(replica -> replica.store().equals(keys.storeId))) {
        throw Errors.refused(noRoom);
      }
      return values(key, done(key, outcome));
    }

    private VersionVector open(Bytes key, String context) {
      if (context.isEmpty()) {
        return VersionVector.EMPTY;
      }
      Optional<VersionVector> opened;
      try {
        opened = contexts().open(key, Base64.getUrlDecoder().decode(context));
      } catch (IllegalArgumentException _) {
        opened = Optional.empty();
      }
      return opened.orElseThrow(() ->
          Errors.invalid(
              "INVALID_CONTEXT",
              "the context is damaged, or not that of key '%s' in keyspace %s; nothing was changed. Read the key again"
                  .formatted(key, keyspace.name())));
    }

    private SiblingValues values(Bytes key, Siblings siblings) {
      byte[] context = contexts().seal(key, siblings.vector());
      String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(context);
      return new SiblingValues(available.policy().values(siblings), encoded);
    }

    private CausalContexts contexts() {
      return CONTEXTS.getUnchecked(available.secret());
    }

    private static int shardOf(Bytes key) {
      return AvailableLayout.SHARDING.shardOf(key.array());
    }

    private AvailableNode.Call call(int shard, Quorums quorums) {
      return new AvailableNode.Call(
          new ShardId(keyspace.id(), shard), available, quorums, deadline);
    }

    private Siblings done(Bytes key, Outcome outcome) {
      return switch (outcome) {
        case Outcome.Done(var siblings) -> siblings;
        case Outcome.Indeterminate(var why) -> throw Errors.unconfirmed(about(key) + why);
        case Outcome.NotApplied(var refusal) -> {
          String message =
              "%s%s. Nothing was changed; %s"
                  .formatted(about(key), refusal.reason(), refusal.remedy());
          throw switch (refusal.kind()) {
            case UNSUPPORTED -> Errors.wrongMode(message);
            case LIMIT_EXCEEDED -> Errors.invalid("LIMIT_EXCEEDED", message);
            case UNAVAILABLE -> Errors.tooFewReplicas(message);
          };
        }
      };
    }

    private String about(Bytes key) {
      return "key '%s' in keyspace %s: ".formatted(key, keyspace.name());
    }

    /// Reads one page of a shard, from a read quorum or, if `stale` is set, from one replica.
    QueryResult.Page scan(int shard, Query.Scan query, boolean stale) throws InterruptedException {
      Quorums quorums = quorums(stale ? 1 : 0, 0);
      Bytes end = requireNonNull(query.range().to());
      Bytes from = Keyspace.userKey(query.range().from());
      Bytes to = Objects.equals(end, keyspace.range().to()) ? null : Keyspace.userKey(end);
      var range = new Range(new KeyRange(from, to), query.direction() == Direction.REVERSE);
      List<QueryResult.Row> rows = new ArrayList<>();
      while (true) {
        Reply.Page page =
            keys.node
                .scan(call(shard, quorums), new Request.GetRange(range, query.rows()))
                .orElseThrow(() ->
                    Errors.tooFewReplicas(
                        "fewer than R = %d replicas of shard %d of keyspace %s answer; try again, or ask for a stale scan"
                            .formatted(quorums.r(), shard, keyspace.name())));
        page.keys().forEach((key, siblings) -> add(rows, key, available.policy().values(siblings)));
        if (!rows.isEmpty() || !(page.next() instanceof Bytes next)) {
          return new QueryResult.Page(NO_RECEIPT, rows, page.next() != null);
        }
        range = range.startingAt(next); // the page had only deleted keys
      }
    }

    private void add(List<QueryResult.Row> rows, Bytes key, List<Bytes> values) {
      if (!values.isEmpty()) {
        List<Bytes> others = values.subList(1, values.size());
        rows.add(
            new QueryResult.Row(
                keyspace.storageKey(key), values.getFirst(), 0, Versioned.NEVER, false, others, 0));
      }
    }
  }
}
