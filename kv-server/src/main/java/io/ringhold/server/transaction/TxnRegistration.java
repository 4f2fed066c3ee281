package io.ringhold.server.transaction;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnReply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends a [TxnLogCommand.Register] until the anchor's shard replies, or the deadline has passed.
/// It changes no key, so it can be repeated, and a failure means that this call has applied
/// nothing.
final class TxnRegistration {
  private final CompletableFuture<TxnReply> reply = new CompletableFuture<>();
  private final TxnCommandSender sender;
  private final Time time;
  private final Deadline deadline;
  private @Nullable Failure refusal;

  TxnRegistration(TxnCommandSender.Transport transport, Time time, Deadline deadline) {
    this.time = time;
    this.deadline = deadline;
    this.sender = new TxnCommandSender(transport, time, deadline, this::hear);
  }

  CompletableFuture<TxnReply> start(TxnLogCommand.Register command) {
    sender.execute(() -> sender.send(command));
    return reply;
  }

  private void hear(TxnCommandSender.Response response) {
    if (!(response.reply() instanceof TxnReply.Elsewhere
        || response.reply() instanceof TxnReply.Silent)) {
      reply.complete(response.reply());
      return;
    }
    boolean isHopeless = time.until(deadline) == 0;
    if (response.failure() instanceof Failure why
        && why.facts().outcome() instanceof Outcome.Refused) {
      refusal = why;
      isHopeless |=
          why.isRefusal(Refusal.Reason.DISK_FULL) || why.isRefusal(Refusal.Reason.OVERLOADED);
    }
    if (isHopeless) {
      reply.completeExceptionally(refusal == null ? unanswered() : refusal);
    } else {
      sender.sendLater(response.sent());
    }
  }

  private static Failure unanswered() {
    return Errors.refused(
        Refusal.of(
            Refusal.Reason.NO_LEADER,
            "a shard of the transaction did not answer in time; not applied, try again"));
  }
}
