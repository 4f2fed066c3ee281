package io.ringhold.client;

import io.grpc.Context;
import io.grpc.Status;
import java.util.concurrent.TimeoutException;

/// Applies the gRPC context of the calling thread to that caller's own attempts. An application
/// that is itself a gRPC server has such a context in each of its handlers.
final class CallerContext {
  private CallerContext() {}

  /// Throws if the caller's gRPC context has ended. An attempt would fail at once, and the failure
  /// would count against a healthy node.
  static void requireActive() throws AttemptException {
    Context context = Context.current();
    io.grpc.Deadline deadline = context.getDeadline();
    if (context.isCancelled() || (deadline != null && deadline.isExpired())) {
      throw new AttemptException(ended(context, false));
    }
  }

  /// Classifies the failure of an attempt that the current thread has waited for. If the thread's
  /// gRPC context was cancelled, the node is not blamed. If its deadline passed, that counts as a
  /// timeout, or a program with only short deadlines would never leave a frozen node.
  static AttemptFailure failureOf(Exception thrown, boolean sent, String address) {
    Context context = Context.current();
    if (!context.isCancelled() || ServerError.of(thrown) != null) {
      return GrpcErrorClassifier.of(thrown, sent, address);
    }
    return context.cancellationCause() instanceof TimeoutException
        ? GrpcErrorClassifier.of(Status.DEADLINE_EXCEEDED.asException(), sent, address)
        : ended(context, sent);
  }

  private static AttemptFailure ended(Context context, boolean sent) {
    return AttemptFailure.interrupted(
        sent,
        "the caller's gRPC context ended before the answer came. To outlive that context, make the call in Context.current().fork()",
        context.cancellationCause());
  }
}
