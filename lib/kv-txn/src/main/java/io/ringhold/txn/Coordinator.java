package io.ringhold.txn;

import static io.ringhold.txn.TxnAnswer.Committed.NO_VOTES;
import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Coordinates one call of a transaction: in one log entry if its keys are in one shard, otherwise
/// by two-phase commit. It makes attempts until there is a decision, or it gives up. It reports a
/// commit when all shards have applied the writes, so that reads of every level find them.
///
/// It begins another attempt, or says "not applied", only if the present one can never commit. A
/// refusal does not prove that, because another copy of the command may still be under way.
public final class Coordinator implements TxnStateMachine {
  /// How a transaction of several shards is committed. Each retry may choose a different plan.
  public enum Plan {
    /// All shards prepare, and then one records the decision. This plan allows no range conditions.
    PREPARE_ALL,
    /// All shards but the one that records the decision prepare. That one then applies its part and
    /// commits in one log entry.
    ANCHOR_LAST,
    /// Checks the conditions in the shard that records the decision first, and then goes on as
    /// [#ANCHOR_LAST]. A transaction that is likely to fail there then locks nothing.
    CHECK_FIRST
  }

  private enum Phase {
    CHECKING,
    COMMITTING,
    PREPARING,
    DECIDING,
    RESOLVING,
    ABORTING,
    DONE
  }

  private final TxnRoutes routes;
  private final TxnLimits limits;
  private final Txn txn;
  private final Plan plan;
  private final List<Bytes> keys;
  private final Set<Bytes> unprepared = new HashSet<>();
  private Attempt attempt;
  private Phase phase = Phase.PREPARING;
  private TxnAnswer.Committed votes = NO_VOTES;

  /// The keys that need no prepare, because the log entry that records the decision handles them.
  private List<Bytes> lastKeys = List.of();

  /// The keys at which this attempt may hold locks that must be resolved after the decision.
  private List<Bytes> heldKeys = List.of();

  /// Whether this attempt has sent a command that could commit it.
  private boolean mayCommit;

  private @Nullable TxnFailureReason givenUp;

  private final Map<Bytes, TxnWriteResult> written = new HashMap<>();
  private @Nullable Finishing finishing;

  /// The state of a committed transaction while some shards have yet to report their writes.
  private record Finishing(TxnAnswer answer, TxnResolver resolver, Set<Bytes> unheard) {}

  /// @param call a number that tells this coordinator from all others of the same transaction
  public Coordinator(TxnRoutes routes, TxnLimits limits, TxnId id, long call, Txn txn, Plan plan) {
    if (plan == Plan.PREPARE_ALL && !txn.ranges().isEmpty()) {
      throw new IllegalArgumentException("a range cannot be prepared");
    }
    this.plan = plan;
    this.routes = routes;
    this.limits = limits;
    this.txn = txn;
    this.keys = txn.keys();
    this.attempt = new Attempt(id, txn.anchor(), call, 0);
  }

  @Override
  public List<TxnAction> start() {
    if (plan == Plan.CHECK_FIRST && !isInOneShard(keys)) {
      List<TxnCondition> conditions = txn.part(keysAtTheAnchor()).conditions();
      if (!conditions.isEmpty()) {
        phase = Phase.CHECKING;
        return send(new TxnLogCommand.Check(attempt, conditions));
      }
    }
    return beginAttempt();
  }

  private List<TxnAction> beginAttempt() {
    votes = NO_VOTES;
    lastKeys = keysAtTheAnchor();
    if (lastKeys.size() == keys.size()) {
      phase = Phase.COMMITTING;
      heldKeys = List.of();
      mayCommit = true;
      return send(new TxnLogCommand.Commit(attempt, txn));
    }
    if (plan == Plan.PREPARE_ALL) {
      lastKeys = List.of();
    }
    phase = Phase.PREPARING;
    heldKeys = keys.stream().filter(not(Set.copyOf(lastKeys)::contains)).toList();
    mayCommit = false;
    unprepared.clear();
    unprepared.addAll(heldKeys);
    return prepares(heldKeys).<TxnAction>map(TxnAction.Send::new).toList();
  }

  /// Returns the transaction's keys that belong to the shard that records the decision. The start
  /// keys of range conditions are always included, whichever shard the routes give for them.
  private List<Bytes> keysAtTheAnchor() {
    Set<Bytes> bound = new HashSet<>(List.of(attempt.anchor()));
    txn.ranges().forEach(range -> bound.add(range.key()));
    int shard = routes.shardOf(attempt.anchor());
    return keys.stream()
        .filter(key -> bound.contains(key) || routes.shardOf(key) == shard)
        .toList();
  }

  @Override
  public List<TxnAction> on(TxnLogCommand sent, TxnReply reply) {
    if (phase == Phase.RESOLVING && sent instanceof TxnLogCommand.Resolve) {
      return hear(requireNonNull(finishing), sent, reply);
    }
    if (!awaits(sent)) {
      return List.of();
    }
    if (phase == Phase.CHECKING && !(reply instanceof TxnReply.Decided)) {
      return beginAttempt();
    }
    return switch (reply) {
      case TxnReply.Voted(TxnAnswer.Committed vote) -> count(sent.target(), vote);
      case TxnReply.Voted(TxnAnswer.Failed failed) -> decide(failed);
      case TxnReply.Decided(var decision) -> finish(decision);
      case TxnReply.Blocked(var younger) ->
          both(younger.stream().map(holder -> run(holder, null)).toList(), repeat(sent));
      case TxnReply.Aborted aborted ->
          givenUp == null ? tryAgain(aborted) : end(new TxnOutcome.NotApplied(givenUp), aborted);
      case TxnReply.Refused(var reason) ->
          phase == Phase.ABORTING ? endUnconfirmed(reason) : giveUp(reason);
      case TxnReply.Elsewhere _, TxnReply.Silent _ ->
          givenUp == null ? repeat(sent) : endUnconfirmed(givenUp);
      case TxnReply.Done _, TxnReply.Registered _ ->
          throw new IllegalArgumentException(reply + " is no reply to " + sent);
    };
  }

  /// Gives up because the deadline is near, and returns the actions that follow. A known commit is
  /// reported as "unknown" at once, as its writes are unconfirmed. Otherwise an abort is requested,
  /// and the outcome, which may still be a commit, is reported after the reply.
  public List<TxnAction> expire() {
    if (phase == Phase.RESOLVING) {
      phase = Phase.DONE;
      return List.of(
          run(requireNonNull(finishing).resolver().holder(), null),
          new TxnAction.Report(new TxnOutcome.Unknown(TxnFailureReason.DEADLINE)));
    }
    return phase == Phase.DONE || givenUp != null ? List.of() : giveUp(TxnFailureReason.DEADLINE);
  }

  /// Gives up and reports "not applied", without recording an abort. The caller must know that no
  /// command has committed this attempt or still can. Only the locks at `reached` are released.
  ///
  /// @param reached the keys of all prepares that a shard may have applied, or may apply later
  public List<TxnAction> withdraw(List<Bytes> reached) {
    if (phase == Phase.DECIDING || phase == Phase.RESOLVING || phase == Phase.DONE) {
      throw new IllegalStateException("an attempt cannot be withdrawn while " + phase);
    }
    phase = Phase.DONE;
    var report =
        new TxnAction.Report(
            new TxnOutcome.NotApplied(givenUp == null ? TxnFailureReason.DEADLINE : givenUp));
    return reached.isEmpty()
        ? List.of(report)
        : List.of(run(new LockHolder(attempt, reached), new TxnReply.Aborted()), report);
  }

  /// Whether the coordinator still needs the reply to this command to reach its decision.
  public boolean awaits(TxnLogCommand sent) {
    return sent.attempt().equals(attempt)
        && switch (phase) {
          case CHECKING -> sent instanceof TxnLogCommand.Check;
          case COMMITTING ->
              sent instanceof TxnLogCommand.Commit
                  || sent instanceof TxnLogCommand.PrepareAndDecide;
          case PREPARING -> sent instanceof TxnLogCommand.Prepare;
          case DECIDING -> sent instanceof TxnLogCommand.Decide;
          case ABORTING -> sent instanceof TxnLogCommand.Abort;
          case RESOLVING, DONE -> false;
        };
  }

  /// Returns the keys whose shards have yet to answer this attempt's prepare or commit.
  public List<Bytes> awaitedKeys() {
    return switch (phase) {
      case PREPARING -> heldKeys.stream().filter(unprepared::contains).toList();
      case COMMITTING -> lastKeys;
      case CHECKING, DECIDING, RESOLVING, ABORTING, DONE -> List.of();
    };
  }

  private List<TxnAction> count(List<Bytes> prepared, TxnAnswer.Committed vote) {
    votes = votes.and(vote);
    if (votes.bytes() > limits.readBytes()) {
      return giveUp(TxnFailureReason.TOO_LARGE);
    }
    prepared.forEach(unprepared::remove);
    if (!unprepared.isEmpty()) {
      return List.of();
    }
    if (lastKeys.isEmpty()) {
      return decide(votes.recorded(limits));
    }
    phase = Phase.COMMITTING;
    mayCommit = true;
    return send(
        new TxnLogCommand.PrepareAndDecide(
            attempt, txn.part(lastKeys), votes.recorded(limits), votes.bytes(), heldKeys));
  }

  /// Asks the anchor's shard to record the result. A failure is recorded too, so no retry commits.
  private List<TxnAction> decide(TxnAnswer answer) {
    phase = Phase.DECIDING;
    mayCommit = answer instanceof TxnAnswer.Committed;
    return send(new TxnLogCommand.Decide(attempt, answer, keys));
  }

  /// Acts on the transaction's recorded decision, which another attempt may have reached. It starts
  /// to apply or drop the staged writes, and reports the outcome unless it awaits their results.
  private List<TxnAction> finish(TxnRow.Decision decision) {
    var verdict = new TxnReply.Decided(decision);
    boolean isOwn = decision.attempt().equals(attempt);
    boolean commits = decision.answer() instanceof TxnAnswer.Committed;
    TxnAnswer answer = decision.answer();
    if (isOwn && answer instanceof TxnAnswer.Committed atTheAnchor) {
      answer =
          Collections.disjoint(Set.copyOf(lastKeys), txn.reads())
              ? new TxnAnswer.Committed(atTheAnchor.timeMs(), votes.found())
              : votes.and(atTheAnchor);
    }
    written.putAll(decision.written());
    var unheard = new TreeSet<>(txn.writesByKey().keySet());
    unheard.removeAll(written.keySet());
    if (!commits || unheard.isEmpty()) {
      return end(outcome(answer), verdict);
    }
    if (givenUp != null) {
      return end(new TxnOutcome.Unknown(givenUp), verdict);
    }
    // A settled decision names no keys, but their shards still know the versions.
    unheard.addAll(decision.unresolved());
    var holder = new LockHolder(decision.attempt(), List.copyOf(unheard));
    var resolver =
        new TxnResolver(
            routes, holder, new TxnReply.Decided(decision.withUnresolved(holder.keys())));
    finishing = new Finishing(answer, resolver, unheard);
    phase = Phase.RESOLVING;
    return both(isOwn ? List.of() : resolveOwn(verdict), resolver.start());
  }

  private List<TxnAction> hear(Finishing rest, TxnLogCommand sent, TxnReply reply) {
    List<TxnAction> next = rest.resolver().on(sent, reply);
    if (reply instanceof TxnReply.Done(var more)) {
      written.putAll(more);
      sent.target().forEach(rest.unheard()::remove);
    }
    if (!rest.unheard().isEmpty()) {
      return next;
    }
    phase = Phase.DONE;
    return both(next, List.of(new TxnAction.Report(outcome(rest.answer()))));
  }

  private TxnOutcome outcome(TxnAnswer answer) {
    return answer instanceof TxnAnswer.Committed(var _, var found)
            && (found == null
                || !txn.writes().stream().map(TxnWrite::key).allMatch(written::containsKey))
        ? new TxnOutcome.Unknown(TxnFailureReason.ANSWER_LOST)
        : new TxnOutcome.Answered(answer, Map.copyOf(written));
  }

  private List<TxnAction> repeat(TxnLogCommand sent) {
    if (sent instanceof TxnLogCommand.Prepare) {
      return prepares(sent.target()).<TxnAction>map(TxnAction.SendLater::new).toList();
    }
    // A split has divided the keys. The attempt may have committed before it, so ask the anchor.
    if (phase == Phase.COMMITTING && !isInOneShard(lastKeys)) {
      return abort();
    }
    return List.of(new TxnAction.SendLater(sent));
  }

  private List<TxnAction> tryAgain(TxnReply.Aborted aborted) {
    List<TxnAction> release = resolveOwn(aborted);
    attempt = attempt.next();
    return both(release, beginAttempt());
  }

  private List<TxnAction> giveUp(TxnFailureReason reason) {
    givenUp = reason;
    return phase == Phase.ABORTING ? List.of() : abort();
  }

  private List<TxnAction> abort() {
    phase = Phase.ABORTING;
    // Even a single-shard attempt may have claims, which a split can spread over shards.
    heldKeys = keys;
    return send(new TxnLogCommand.Abort(attempt));
  }

  /// Ends after an unconfirmed abort. Reports "unknown" if the attempt has sent a command that
  /// could commit it, and otherwise "not applied".
  private List<TxnAction> endUnconfirmed(TxnFailureReason reason) {
    return mayCommit
        ? end(new TxnOutcome.Unknown(reason), null)
        : end(new TxnOutcome.NotApplied(reason), new TxnReply.Aborted());
  }

  private List<TxnAction> end(TxnOutcome outcome, @Nullable TxnReply verdict) {
    phase = Phase.DONE;
    return both(resolveOwn(verdict), List.of(new TxnAction.Report(outcome)));
  }

  private List<TxnAction> resolveOwn(@Nullable TxnReply verdict) {
    return heldKeys.isEmpty()
        ? List.of()
        : List.of(run(new LockHolder(attempt, heldKeys), verdict));
  }

  private TxnAction run(LockHolder holder, @Nullable TxnReply verdict) {
    return new TxnAction.Run(new TxnResolver(routes, holder, verdict));
  }

  private boolean isInOneShard(List<Bytes> some) {
    return routes.divide(some).size() == 1;
  }

  private Stream<TxnLogCommand> prepares(List<Bytes> wanted) {
    return routes.divide(wanted).stream()
        .map(part -> new TxnLogCommand.Prepare(attempt, txn.part(part)));
  }

  private static List<TxnAction> send(TxnLogCommand command) {
    return List.of(new TxnAction.Send(command));
  }

  private static List<TxnAction> both(List<TxnAction> first, List<TxnAction> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
