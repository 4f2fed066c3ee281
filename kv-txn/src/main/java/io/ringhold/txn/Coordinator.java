package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out one call of a transaction: in one log entry if its keys are in one shard, otherwise
/// by prepares and a decision. It makes attempts until there is an answer, or it gives up.
///
/// It begins another attempt, or says "not applied", only if the present one can never commit. A
/// refusal does not prove that, because another copy of the command may still be under way.
public final class Coordinator implements Machine {
  private enum Phase {
    COMMITTING,
    PREPARING,
    DECIDING,
    ABORTING,
    DONE
  }

  private static final Answer.Committed NO_VOTES = new Answer.Committed(Long.MIN_VALUE, Map.of());

  private final Routes routes;
  private final Txn txn;
  private final List<Bytes> keys;
  private final Set<Bytes> unprepared = new HashSet<>();
  private Attempt attempt;
  private Phase phase = Phase.PREPARING;
  private Answer.Committed votes = NO_VOTES;

  /// Whether this attempt has sent prepares.
  private boolean mayHoldKeys;

  /// Whether this attempt has sent a command that commits it.
  private boolean mayCommit;

  private @Nullable Reason givenUp;

  /// @param call no other coordinator of this transaction has had this number, or will
  public Coordinator(Routes routes, TxnId id, long call, Txn txn) {
    this.routes = routes;
    this.txn = txn;
    this.keys = txn.keys();
    // From the transaction alone, so that each retry finds the same decision.
    this.attempt = new Attempt(id, keys.getFirst(), call, 0);
  }

  @Override
  public List<Action> start() {
    if (isInOneShard()) {
      phase = Phase.COMMITTING;
      mayHoldKeys = false;
      mayCommit = true;
      return send(new Command.Commit(attempt, txn));
    }
    phase = Phase.PREPARING;
    mayHoldKeys = true;
    mayCommit = false;
    votes = NO_VOTES;
    unprepared.addAll(keys);
    return prepares(keys).<Action>map(Action.Send::new).toList();
  }

  @Override
  public List<Action> on(Command sent, Reply reply) {
    if (!awaits(sent)) {
      return List.of();
    }
    return switch (reply) {
      case Reply.Voted(Answer.Committed vote) -> count(sent.target(), vote);
      case Reply.Voted(Answer.Failed failed) -> decide(failed);
      case Reply.Decided(var decision) -> end(new Outcome.Answered(decision.answer()), reply);
      case Reply.Blocked(var younger) ->
          both(younger.stream().map(holder -> run(holder, null)).toList(), repeat(sent));
      case Reply.Aborted aborted ->
          givenUp == null ? tryAgain(aborted) : end(new Outcome.NotApplied(givenUp), aborted);
      case Reply.Refused(var reason) ->
          phase == Phase.ABORTING ? endUnconfirmed(reason) : giveUp(reason);
      case Reply.Elsewhere _, Reply.Silent _ ->
          givenUp == null ? repeat(sent) : endUnconfirmed(givenUp);
      case Reply.Done _ -> throw new IllegalArgumentException(reply + " is no reply to " + sent);
    };
  }

  /// The call's time is nearly over. The outcome follows after one more reply at most.
  public List<Action> expire() {
    return phase == Phase.DONE || givenUp != null ? List.of() : giveUp(Reason.DEADLINE);
  }

  private boolean awaits(Command sent) {
    return sent.attempt().equals(attempt)
        && switch (phase) {
          case COMMITTING -> sent instanceof Command.Commit;
          case PREPARING -> sent instanceof Command.Prepare;
          case DECIDING -> sent instanceof Command.Decide;
          case ABORTING -> sent instanceof Command.Abort;
          case DONE -> false;
        };
  }

  private List<Action> count(List<Bytes> prepared, Answer.Committed vote) {
    votes = votes.and(vote);
    prepared.forEach(unprepared::remove);
    return unprepared.isEmpty() ? decide(votes) : List.of();
  }

  /// A failed condition is recorded, too: an earlier call may have committed, or a later one could.
  private List<Action> decide(Answer answer) {
    phase = Phase.DECIDING;
    mayCommit = answer instanceof Answer.Committed;
    return send(new Command.Decide(attempt, answer, keys));
  }

  private List<Action> repeat(Command sent) {
    if (sent instanceof Command.Prepare) {
      return prepares(sent.target()).<Action>map(Action.SendLater::new).toList();
    }
    // It may have committed before the split, and that decision knows of no intents to resolve.
    if (sent instanceof Command.Commit && !isInOneShard()) {
      return abort();
    }
    return List.of(new Action.SendLater(sent));
  }

  private List<Action> tryAgain(Reply.Aborted aborted) {
    List<Action> release = resolveOwn(aborted);
    attempt = attempt.next();
    return both(release, start());
  }

  private List<Action> giveUp(Reason reason) {
    givenUp = reason;
    return phase == Phase.ABORTING ? List.of() : abort();
  }

  private List<Action> abort() {
    phase = Phase.ABORTING;
    return send(new Command.Abort(attempt));
  }

  /// The anchor has not confirmed the abort.
  private List<Action> endUnconfirmed(Reason reason) {
    return mayCommit
        ? end(new Outcome.Unknown(reason), null)
        : end(new Outcome.NotApplied(reason), new Reply.Aborted());
  }

  private List<Action> end(Outcome outcome, @Nullable Reply verdict) {
    phase = Phase.DONE;
    return both(resolveOwn(verdict), List.of(new Action.Report(outcome)));
  }

  private List<Action> resolveOwn(@Nullable Reply verdict) {
    return mayHoldKeys ? List.of(run(new Holder(attempt, keys), verdict)) : List.of();
  }

  private Action run(Holder holder, @Nullable Reply verdict) {
    return new Action.Run(new Resolver(routes, holder, verdict));
  }

  private boolean isInOneShard() {
    return routes.divide(keys).size() == 1;
  }

  private Stream<Command> prepares(List<Bytes> wanted) {
    return routes.divide(wanted).stream().map(part -> new Command.Prepare(attempt, txn.part(part)));
  }

  private static List<Action> send(Command command) {
    return List.of(new Action.Send(command));
  }

  private static List<Action> both(List<Action> first, List<Action> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
