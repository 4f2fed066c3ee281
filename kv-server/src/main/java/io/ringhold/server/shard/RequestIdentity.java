package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;

/// The idempotency key of a client's write. It is the same in every retry of that request.
///
/// @param clientId 16 bytes
/// @param acknowledgedBelow the client retries no request below this id
/// @param issuedAtMs the client's clock at the first sending, ms since 1970
/// @param isTimed false if the client has named no time, so that `issuedAtMs` is that of this
///   attempt. Only the node that was asked knows that: it is neither logged nor forwarded
public record RequestIdentity(
    Bytes clientId, long requestId, long acknowledgedBelow, long issuedAtMs, boolean isTimed) {
  public static final int CLIENT_ID_BYTES = 16;

  public RequestIdentity(Bytes clientId, long requestId, long acknowledgedBelow, long issuedAtMs) {
    this(clientId, requestId, acknowledgedBelow, issuedAtMs, true);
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
}
