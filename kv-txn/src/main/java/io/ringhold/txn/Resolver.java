package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Ends an attempt: learns its fate at the anchor, which aborts it if it is undecided, and carries
/// that fate to its keys. Any number of resolvers can work on one attempt.
public final class Resolver implements Machine {
  private final Routes routes;
  private final Holder holder;
  private final @Nullable Reply verdict;
  private final Set<Bytes> unresolved = new HashSet<>();

  public Resolver(Routes routes, Holder holder) {
    this(routes, holder, null);
  }

  /// @param verdict what the anchor would say, if that is known
  Resolver(Routes routes, Holder holder, @Nullable Reply verdict) {
    this.routes = routes;
    this.holder = holder;
    this.verdict = verdict;
  }

  /// Two resolvers with the same holder do the same work.
  public Holder holder() {
    return holder;
  }

  /// If so, it does not need the anchor's shard.
  public boolean knowsFate() {
    return verdict != null;
  }

  @Override
  public List<Action> start() {
    var abort = new Command.Abort(holder.attempt());
    return verdict == null ? List.of(new Action.Send(abort)) : on(abort, verdict);
  }

  @Override
  public List<Action> on(Command sent, Reply reply) {
    return switch (reply) {
      case Reply.Decided(var decision) ->
          switch (decision.fateOf(holder.attempt())) {
            // All of its keys, not only those that were met: only then can it be settled.
            case Fate.Committed fate -> resolve(decision.unresolved(), fate);
            case Fate.Aborted fate -> resolve(holder.keys(), fate);
          };
      case Reply.Aborted _ -> resolve(holder.keys(), new Fate.Aborted());
      // What the anchor has forgotten has no intent to commit. No other refusal proves anything.
      case Reply.Refused(var reason) when reason == Reason.FORGOTTEN ->
          resolve(holder.keys(), new Fate.Aborted());
      case Reply.Done _ -> sent instanceof Command.Resolve resolve ? resolved(resolve) : List.of();
      case Reply.Elsewhere _, Reply.Silent _, Reply.Refused _ ->
          sent instanceof Command.Resolve(var _, var keys, var fate)
              ? commands(keys, fate).<Action>map(Action.SendLater::new).toList()
              : List.of(new Action.SendLater(sent));
      case Reply.Voted _, Reply.Blocked _ ->
          throw new IllegalArgumentException(reply + " is no reply to " + sent);
    };
  }

  private List<Action> resolve(List<Bytes> keys, Fate fate) {
    unresolved.addAll(keys);
    return commands(keys, fate).<Action>map(Action.Send::new).toList();
  }

  private Stream<Command> commands(List<Bytes> keys, Fate fate) {
    return routes.divide(keys).stream()
        .map(part -> new Command.Resolve(holder.attempt(), part, fate));
  }

  private List<Action> resolved(Command.Resolve resolve) {
    resolve.keys().forEach(unresolved::remove);
    return unresolved.isEmpty() && resolve.fate() instanceof Fate.Committed
        ? List.of(new Action.Send(new Command.Settle(holder.attempt())))
        : List.of();
  }
}
