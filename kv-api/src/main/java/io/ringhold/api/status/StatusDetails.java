package io.ringhold.api.status;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Objects;
import java.util.Optional;

/// Reads the details of a gRPC error, and carries an error inside the response of a batched call.
public final class StatusDetails {
  private StatusDetails() {}

  /// Returns the error's first detail of a type, or empty if it has none or that one is malformed.
  public static <T extends Message> Optional<T> find(Throwable error, Class<T> type) {
    Status status = StatusProto.fromThrowable(error);
    if (status == null) {
      return Optional.empty();
    }
    for (Any detail : status.getDetailsList()) {
      if (detail.is(type)) {
        try {
          return Optional.of(detail.unpack(type));
        } catch (InvalidProtocolBufferException e) {
          return Optional.empty();
        }
      }
    }
    return Optional.empty();
  }

  /// Serializes the gRPC error of one request in a batched call.
  public static ByteString encode(Throwable error) {
    return Objects.requireNonNull(StatusProto.fromThrowable(error)).toByteString();
  }

  /// Reads the error of one request in a batched call, as a call of its own would have thrown it.
  public static StatusRuntimeException decode(ByteString status) {
    try {
      return StatusProto.toStatusRuntimeException(Status.parseFrom(status));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return io.grpc.Status.INTERNAL.withCause(e).asRuntimeException();
    }
  }
}
