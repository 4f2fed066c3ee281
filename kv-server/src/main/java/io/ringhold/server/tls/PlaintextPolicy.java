package io.ringhold.server.tls;

import io.ringhold.server.disk.StartRefused;
import java.util.Locale;

/// What a node with certificates does with connections without TLS. A running cluster gets TLS by
/// going through these values in order. Nodes that are one step apart can talk to each other.
public enum PlaintextPolicy {
  /// The node accepts connections with or without TLS, and connects to other nodes without TLS.
  SEND,
  /// The node accepts connections with or without TLS, and connects to other nodes with TLS.
  ACCEPT,
  REFUSE;

  private static final byte TLS_HANDSHAKE = 22;

  /// Whether a client's first byte begins a TLS handshake. HTTP/2 without TLS begins with a letter.
  public static boolean isTls(byte first) {
    return first == TLS_HANDSHAKE;
  }

  public static PlaintextPolicy of(String setting) throws StartRefused {
    try {
      return valueOf(setting.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw new StartRefused(
          "ringhold.plaintext must be send, accept or refuse, not '%s'".formatted(setting));
    }
  }
}
