package io.ringhold.server.edge.calls;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Denied;
import io.ringhold.server.access.OverQuota;
import io.ringhold.server.available.Overloaded;
import io.ringhold.server.node.NotServing;
import io.ringhold.server.routing.BuildTooOld;
import io.ringhold.server.routing.Caller;
import io.ringhold.server.routing.KeyspaceFull;
import io.ringhold.server.routing.PeerError;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.Errors;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Carries calls from the event loop to virtual threads and their ends back.
///
/// The hand-over is our own: with Quarkus' `@RunOnVirtualThread` calls fail with "Half-closed
/// without a request" under load.
public final class Calls {
  /// What a call without a deadline of its own gets.
  static final Duration DEADLINE_DEFAULT = Duration.ofSeconds(10);

  /// Set for the calls that an overloaded node refuses.
  static final Context.Key<Inflow> INFLOW = Context.key("ringhold-inflow");

  private static final Context.Key<Deadline> OURS = Context.key("ringhold-deadline");
  private static final Refusal ABANDONED =
      Refusal.of(
          Refusal.Reason.DEADLINE,
          "the client gave up before the node got to the request; nothing was done");
  private static final Logger LOG = System.getLogger(Calls.class.getName());
  private static final ExecutorService VIRTUAL_THREADS =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("call-", 0).factory());

  private Calls() {}

  public static <T> void unary(StreamObserver<T> observer, Callable<T> call) {
    if (observer instanceof ServerCallStreamObserver<T> ours) {
      // With a handler, answering a client that has gone is no error.
      ours.setOnCancelHandler(() -> {});
    }
    run(
        // One for all attempts together.
        Context.current().withValue(OURS, Deadline.in(DEADLINE_DEFAULT)),
        observer::onError,
        () -> {
          observer.onNext(call.call());
          observer.onCompleted();
          return null;
        });
  }

  /// A call that changes nothing and may have a large answer: carried out again when there was no
  /// memory for it.
  ///
  /// @param expected bytes for which it waits before it begins
  public static <T extends MessageLite> void reading(
      StreamObserver<T> observer, long expected, Callable<T> call) {
    CallMemory memory = CallMemory.current();
    unary(observer, () -> memory.answer(expected, () -> memory.grows(call.call())));
  }

  /// A call whose body sends its answers itself and waits, by the stream, for a client that reads
  /// slowly.
  public static <T extends MessageLite> void streaming(
      StreamObserver<T> observer, Streaming<T> call) {
    AnswerStream<T> stream = new AnswerStream<>((ServerCallStreamObserver<T>) observer);
    run(
        Context.current(),
        observer::onError,
        () -> {
          call.run(stream);
          observer.onCompleted();
          return null;
        });
  }

  public interface Streaming<T extends MessageLite> {
    void run(AnswerStream<T> stream) throws Exception;
  }

  static void run(Context context, Consumer<StatusRuntimeException> onError, Callable<Void> body) {
    Inflow inflow = INFLOW.get(context);
    if (inflow != null && !inflow.enter()) {
      onError.accept(Errors.tooManyAtOnce(inflow.limit()));
      return;
    }
    CallMemory memory = CallMemory.current();
    memory.begins();
    VIRTUAL_THREADS.execute(
        context.wrap(() -> {
          try {
            if (inflow != null && context.isCancelled()) {
              throw Errors.refused(ABANDONED);
            }
            body.call();
          } catch (Throwable e) { // an Error, too, must not leave the caller without an answer
            onError.accept(error(e));
          } finally {
            memory.ends();
            if (inflow != null) {
              inflow.leave();
            }
          }
        }));
  }

  /// What the caller of the current call is told about a failure.
  public static StatusRuntimeException error(Throwable failure) {
    String why = String.valueOf(failure.getMessage());
    return switch (failure) {
      case StatusRuntimeException e -> e;
      case PeerError e -> e.received();
      case Denied _ -> {
        AuditLog.refused(Login.caller(), "keys", why);
        yield Errors.denied(why);
      }
      case OverQuota e -> Errors.overQuota(why, e.retryAfter());
      case Overloaded _ -> Errors.overloaded(why);
      case BuildTooOld _ -> Errors.notReady(why);
      case KeyspaceFull _ -> Errors.keyspaceFull(why);
      case NotServing e -> Errors.notReady(e.why());
      case InterruptedException _ ->
          Errors.indeterminate("the node stopped while it worked on the request");
      default -> {
        LOG.log(Level.ERROR, "a call failed for a reason that nobody foresaw", failure);
        yield Errors.indeterminate("internal error, see the node's log: " + failure);
      }
    };
  }

  /// The caller's; without one, that of the call, or of one page of a stream.
  public static Deadline deadline() {
    io.grpc.Deadline callers = Context.current().getDeadline();
    if (callers != null) {
      return Deadline.in(Duration.ofNanos(callers.timeRemaining(TimeUnit.NANOSECONDS)));
    }
    Deadline ours = OURS.get();
    return ours == null ? Deadline.in(DEADLINE_DEFAULT) : ours;
  }

  /// For [io.ringhold.server.routing.ShardCalls].
  public static Caller caller() {
    return caller(ForwardingHeader.mustEndHere());
  }

  /// @param endsHere see [Caller]
  public static Caller caller(boolean endsHere) {
    return new Caller(Login.caller(), deadline(), endsHere);
  }
}
