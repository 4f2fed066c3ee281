package io.ringhold.client;

import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.TurnRequest;
import io.ringhold.api.v1.TurnResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes one [Ringhold#transact] wait in the leaders' queues for contended keys. The transaction
/// keeps its queue positions and its age from one retry to the next (ADR 45).
final class TxnQueueClient {
  /// The timeout for leaving a key's wait queue. After a failure, the entry there just expires.
  private static final Duration LEAVE_WITHIN = Duration.ofMillis(500);

  /// The longest time for one poll of a key's wait queue, retries included. A node responds within
  /// 500 ms, so retrying for longer would only use up the transaction's deadline.
  private static final Duration ASK_WITHIN = Duration.ofSeconds(3);

  private final KvClient client;
  private final ConflictRetryTimer timer;
  private final Map<QualifiedKey, TurnRequest.Step> joined = new LinkedHashMap<>();
  private long ticket;
  private int reads;
  private @Nullable QualifiedKey contested;

  /// Whether a queue request has failed. The queues are advisory, so they are then skipped.
  private boolean hasFailed;

  TxnQueueClient(KvClient client) {
    this.client = client.inOneCluster();
    timer = new ConflictRetryTimer(this.client, this::whyOutOfTime);
  }

  ConflictRetryTimer timer() {
    return timer;
  }

  private String whyOutOfTime() {
    return "the transaction ran out of time, because "
        + (contested == null
            ? ""
            : "others kept writing '%s' or ".formatted(contested.key().toStringUtf8()))
        + "the function is slow";
  }

  /// Reads a key at its leader. If the key has a wait queue, it waits there until no older
  /// transaction is ahead or time runs short. The leader does not confirm that it still leads, so
  /// the result may be stale and the commit must check it.
  GetResponse read(QualifiedKey key) {
    TurnRequest.Step step = joined.get(key);
    while (step != null && !hasFailed && timer.hasTime() && isWaiting(key, step)) {
      contested = key;
    }
    var get = GetRequest.newBuilder().setKeyspace(key.keyspace()).setKey(key.key());
    get.getLevelBuilder().setLeader(true);
    // A long function would run out of time in the rounds, and one in a queue would hold up others.
    boolean isPaced = ++reads <= TxnPacer.READ_ROUNDS_MAX && joined.isEmpty();
    GetResponse answer =
        timer.client().calls().read(KvGrpc.getGetMethod(), to(key), get.build(), isPaced);
    if (step != null || hasFailed || answer.getTicket() == 0) {
      return answer;
    }
    join(key, TurnRequest.Step.JOIN, answer.getTicket());
    return read(key);
  }

  /// Polls a key's wait queue, and returns whether to keep waiting. Any failure returns false.
  private boolean isWaiting(QualifiedKey key, TurnRequest.Step step) {
    Duration half = timer.client().options().deadline().dividedBy(2);
    try {
      return turn(client.withDeadline(Deadline.shorter(ASK_WITHIN, half)), key, step).getWaiting();
    } catch (KvException e) {
      hasFailed = true;
      return false;
    }
  }

  /// After a conflict, joins the changed key's wait queue, or backs off if no queue can be used.
  ///
  /// @param checked for each check of the commit, the key at which the transaction queues if that
  ///   check fails
  void lost(ConditionFailedException conflict, List<QualifiedKey> checked) {
    String position = conflict.metadata().getOrDefault("operation", "");
    if (position.matches("\\d{1,9}") && Integer.parseInt(position) < checked.size()) {
      contested = checked.get(Integer.parseInt(position));
    }
    String offered = conflict.metadata().get("ticket");
    if (contested == null || offered == null || hasFailed) {
      timer.pause();
    } else {
      join(contested, TurnRequest.Step.JOIN_AFTER_CONFLICT, Long.parseLong(offered));
      timer.requireTime();
    }
  }

  private void join(QualifiedKey key, TurnRequest.Step step, long offered) {
    ticket = ticket == 0 ? offered : ticket;
    joined.put(key, step);
  }

  void leave(Set<QualifiedKey> written) {
    try {
      for (QualifiedKey key : joined.keySet()) {
        var step =
            written.contains(key) ? TurnRequest.Step.LEAVE_AFTER_WRITE : TurnRequest.Step.LEAVE;
        turn(client.withDeadline(LEAVE_WITHIN), key, step);
      }
    } catch (KvException e) {
      // The places lapse, and the outcome of the transaction must not be hidden.
    }
  }

  private TurnResponse turn(KvClient kv, QualifiedKey key, TurnRequest.Step step) {
    var request =
        TurnRequest.newBuilder()
            .setKeyspace(key.keyspace())
            .setKey(key.key())
            .setTicket(ticket)
            .setStep(step);
    return kv.calls().readWithoutPermit(KvGrpc.getTurnMethod(), to(key), request.build());
  }

  private static ShardCaller.Routing to(QualifiedKey key) {
    return map -> map.shardOf(key.key().toByteArray());
  }
}
