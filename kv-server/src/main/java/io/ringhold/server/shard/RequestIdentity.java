package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// Identifies a client's write. It is the same in every retry of that request.
///
/// @param clientId 16 bytes
/// @param acknowledgedBelow the client retries no request below this id
/// @param issuedAtMs the client's clock at the first sending, ms since 1970
/// @param key if there is one, [IdempotencyRows] keeps the answer, and not [ClientSessions]. The
///   two ids then tell a retry from another request with the same key
public record RequestIdentity(
    Bytes clientId, long requestId, long acknowledgedBelow, long issuedAtMs, @Nullable Key key) {
  public static final int CLIENT_ID_BYTES = 16;

  /// An idempotency key.
  ///
  /// @param isTimed false if the client has named no time, so that `issuedAtMs` is only that of
  ///   this attempt
  public record Key(Bytes hash, boolean isTimed) {
    public static final int BYTES = 16;

    public Key {
      if (hash.length() != BYTES) {
        throw new IllegalArgumentException(
            "idempotency key of " + hash.length() + " bytes, not " + BYTES);
      }
    }
  }

  public RequestIdentity(Bytes clientId, long requestId, long acknowledgedBelow, long issuedAtMs) {
    this(clientId, requestId, acknowledgedBelow, issuedAtMs, null);
  }

  public RequestIdentity {
    if (clientId.length() != CLIENT_ID_BYTES) {
      throw new IllegalArgumentException(
          "client id of " + clientId.length() + " bytes, not " + CLIENT_ID_BYTES);
    }
    if (requestId <= 0 || acknowledgedBelow < 0 || acknowledgedBelow > requestId) {
      throw new IllegalArgumentException(
          "request id " + requestId + " with acknowledged_below " + acknowledgedBelow);
    }
  }

  /// Whether every retry has the same `issuedAtMs`.
  public boolean isTimed() {
    return key == null || key.isTimed();
  }

  RequestIdentity withoutKey() {
    return new RequestIdentity(clientId, requestId, acknowledgedBelow, issuedAtMs);
  }
}
