package io.ringhold.server.transaction;

import com.google.common.util.concurrent.MoreExecutors;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the commands of one coordinator or resolver to the shards' leaders, and gives it their
/// replies one at a time. No thread waits meanwhile.
final class TxnCommandSender {
  /// The longest wait for a command's reply. By then a silent leader has normally been replaced.
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private static final long PAUSE_MS_MAX = 64;

  interface Transport {
    /// Sends a command to its shard without blocking. Without a reply, it fails with a [Failure].
    CompletableFuture<Outcome.Replied> send(TxnLogCommand command, Deadline deadline);
  }

  /// @param receipt the shard's receipt, or null if no shard has replied
  /// @param failure why no shard has replied, if that is known
  record Response(
      TxnLogCommand sent, TxnReply reply, @Nullable Receipt receipt, @Nullable Failure failure) {}

  private final Transport transport;
  private final Time time;
  private final Deadline deadline;
  private final Executor events;
  private final Consumer<Response> listener;
  private int unanswered;
  private long pauseMs = 1;

  /// @param deadline after it, unanswered commands reach `listener` as failed, and none is sent
  TxnCommandSender(Transport transport, Time time, Deadline deadline, Consumer<Response> listener) {
    this.events = MoreExecutors.newSequentialExecutor(time::execute);
    this.listener = listener;
    this.transport = transport;
    this.time = time;
    this.deadline = deadline;
  }

  /// Queues a task to run serially with the listener. Call the other methods only from one of them.
  void execute(Runnable task) {
    events.execute(task);
  }

  void send(TxnLogCommand command) {
    unanswered++;
    ask(command);
  }

  void sendLater(TxnLogCommand command) {
    unanswered++;
    long nanos = Math.min(pauseMs * 1_000_000, time.until(deadline));
    var _ = time.schedule(nanos, () -> ask(command));
    pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
  }

  private void ask(TxnLogCommand command) {
    long nanos = Math.min(SILENCE.toNanos(), time.until(deadline));
    if (nanos == 0) {
      deliver(new Response(command, new TxnReply.Elsewhere(), null, null));
      return;
    }
    try {
      var sent = transport.send(command, time.after(Duration.ofNanos(nanos)));
      var _ =
          sent.whenComplete((replied, thrown) ->
              deliver(
                  thrown == null
                      ? new Response(command, replied.reply(), replied.receipt(), null)
                      : failed(command, sent.exceptionNow())));
    } catch (RuntimeException | Error e) {
      deliver(failed(command, e));
    }
  }

  private static Response failed(TxnLogCommand command, Throwable thrown) {
    Failure why = Errors.of(thrown);
    boolean isRefused = why.facts().outcome() instanceof Outcome.Refused;
    return new Response(
        command, isRefused ? new TxnReply.Elsewhere() : new TxnReply.Silent(), null, why);
  }

  private void deliver(Response response) {
    execute(() -> {
      unanswered--;
      listener.accept(response);
    });
  }

  boolean awaitsReplies() {
    return unanswered > 0;
  }
}
