package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finishes a transaction attempt: asks the anchor's shard for the decision, which aborts an
/// undecided one, then applies or drops its intents. Many resolvers can work on one attempt.
public final class TxnResolver implements TxnStateMachine {
  private final TxnRoutes routes;
  private final LockHolder holder;
  private final @Nullable TxnReply verdict;
  private final Set<Bytes> unresolved = new HashSet<>();

  public TxnResolver(TxnRoutes routes, LockHolder holder) {
    this(routes, holder, null);
  }

  /// @param verdict the transaction's decision or abort if known, or null to ask the deciding shard
  TxnResolver(TxnRoutes routes, LockHolder holder, @Nullable TxnReply verdict) {
    this.routes = routes;
    this.holder = holder;
    this.verdict = verdict;
  }

  /// Returns the transaction attempt and the keys at which this resolver releases its locks.
  public LockHolder holder() {
    return holder;
  }

  /// Whether commit or abort was known from the start, so that the deciding shard is not asked.
  public boolean knowsResolution() {
    return verdict != null;
  }

  @Override
  public List<TxnAction> start() {
    var abort = new TxnLogCommand.Abort(holder.attempt());
    return verdict == null ? List.of(new TxnAction.Send(abort)) : on(abort, verdict);
  }

  @Override
  public List<TxnAction> on(TxnLogCommand sent, TxnReply reply) {
    return switch (reply) {
      case TxnReply.Decided(var decision) ->
          switch (decision.resolutionOf(holder.attempt())) {
            // Resolve all its keys, not only the holder's, or the decision could not be settled.
            case IntentResolution.Committed resolution ->
                resolve(decision.unresolved(), resolution);
            case IntentResolution.Aborted resolution -> resolve(holder.keys(), resolution);
          };
      case TxnReply.Aborted _ -> resolve(holder.keys(), new IntentResolution.Aborted());
      // A forgotten transaction has no intent left to commit. Other refusals prove nothing.
      case TxnReply.Refused(var reason) when reason == TxnFailureReason.FORGOTTEN ->
          resolve(holder.keys(), new IntentResolution.Aborted());
      case TxnReply.Done _ ->
          sent instanceof TxnLogCommand.Resolve resolve ? resolved(resolve) : List.of();
      case TxnReply.Elsewhere _, TxnReply.Silent _, TxnReply.Refused _ ->
          sent instanceof TxnLogCommand.Resolve(var _, var keys, var resolution)
              ? commands(keys, resolution).<TxnAction>map(TxnAction.SendLater::new).toList()
              : List.of(new TxnAction.SendLater(sent));
      case TxnReply.Voted _, TxnReply.Blocked _, TxnReply.Registered _ ->
          throw new IllegalArgumentException(reply + " is no reply to " + sent);
    };
  }

  private List<TxnAction> resolve(List<Bytes> keys, IntentResolution resolution) {
    unresolved.addAll(keys);
    return commands(keys, resolution).<TxnAction>map(TxnAction.Send::new).toList();
  }

  private Stream<TxnLogCommand> commands(List<Bytes> keys, IntentResolution resolution) {
    return routes.divide(keys).stream()
        .map(part -> new TxnLogCommand.Resolve(holder.attempt(), part, resolution));
  }

  private List<TxnAction> resolved(TxnLogCommand.Resolve resolve) {
    resolve.keys().forEach(unresolved::remove);
    return unresolved.isEmpty() && resolve.resolution() instanceof IntentResolution.Committed
        ? List.of(new TxnAction.Send(new TxnLogCommand.Settle(holder.attempt())))
        : List.of();
  }
}
