package io.ringhold.server.transaction;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Command;
import io.ringhold.txn.Reply;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Carries the commands of one coordinator or resolver to the shards' leaders, each on a thread of
/// its own, and their replies back to the one thread that asks.
final class Steps {
  /// A leader that has gone silent is replaced in less than this.
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private static final long PAUSE_MS_MAX = 64;

  /// Takes one command to one shard.
  interface Way {
    /// @throws Failure when no reply has come
    Outcome.Replied send(Command command, Deadline deadline) throws InterruptedException;
  }

  /// @param receipt null unless a shard has replied
  /// @param failure null if one has
  record Heard(Command sent, Reply reply, @Nullable Receipt receipt, @Nullable Failure failure) {}

  private final Way way;
  private final Time time;
  private final Deadline deadline;
  private final BlockingQueue<Heard> heard = new LinkedBlockingQueue<>();
  private int unanswered;
  private long pauseMs = 1;

  /// @param deadline each command has its reply by then
  Steps(Way way, Time time, Deadline deadline) {
    this.way = way;
    this.time = time;
    this.deadline = deadline;
  }

  void send(Command command) {
    send(command, Duration.ZERO);
  }

  void sendLater(Command command) {
    send(command, Duration.ofNanos(Math.min(pauseMs * 1_000_000, time.until(deadline))));
    pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
  }

  private void send(Command command, Duration pause) {
    unanswered++;
    Thread.startVirtualThread(() -> heard.add(ask(command, pause)));
  }

  private Heard ask(Command command, Duration pause) {
    try {
      if (pause.isPositive()) {
        time.pass(pause);
      }
      long nanos = Math.min(SILENCE.toNanos(), time.until(deadline));
      if (nanos == 0) {
        return new Heard(command, new Reply.Elsewhere(), null, null);
      }
      Outcome.Replied replied = way.send(command, time.after(Duration.ofNanos(nanos)));
      return new Heard(command, replied.reply(), replied.receipt(), null);
    } catch (InterruptedException | RuntimeException | Error e) {
      Failure why = Errors.of(e);
      boolean isRefused = why.facts().outcome() instanceof Outcome.Refused;
      return new Heard(command, isRefused ? new Reply.Elsewhere() : new Reply.Silent(), null, why);
    }
  }

  boolean awaitsReplies() {
    return unanswered > 0;
  }

  /// Null if none has come in this time.
  @Nullable Heard next(long nanos) throws InterruptedException {
    Heard next = heard.poll(nanos, TimeUnit.NANOSECONDS);
    unanswered -= next == null ? 0 : 1;
    return next;
  }
}
