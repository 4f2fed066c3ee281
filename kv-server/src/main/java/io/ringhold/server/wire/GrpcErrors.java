package io.ringhold.server.wire;

import com.google.protobuf.Any;
import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import java.time.Duration;
import java.util.Objects;

/// Encodes a [Failure] as a gRPC error: a status, an `ErrorInfo` of domain `ringhold.io`, and a
/// `RetryInfo` where a retry is safe.
public final class GrpcErrors {
  private GrpcErrors() {}

  /// Converts an exception to a gRPC error. One that is a gRPC error already is returned unchanged.
  public static StatusRuntimeException of(Throwable thrown) {
    if (thrown instanceof StatusRuntimeException error) {
      return error;
    }
    Failure.Facts facts = Errors.of(thrown).facts();
    var info =
        ErrorInfo.newBuilder()
            .setDomain("ringhold.io")
            .setReason(facts.reason())
            .putAllMetadata(facts.metadata());
    var status =
        Status.newBuilder()
            .setCode(Code.valueOf(facts.kind().name()).getNumber())
            .setMessage(facts.message())
            .addDetails(Any.pack(info.build()));
    if (facts.retryAfter() instanceof Duration wait) {
      var delay = Durations.fromMillis(wait.toMillis());
      status.addDetails(Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build()));
    }
    return StatusProto.toStatusRuntimeException(status.build());
  }

  public static void close(ServerCall<?, ?> call, Failure why) {
    StatusRuntimeException error = of(why);
    call.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
  }
}
