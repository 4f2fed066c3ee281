package io.ringhold.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of a client: its endpoints, timeouts, concurrency limit, TLS files and login.
///
/// @param endpoints host:port of one or more nodes; the client learns the others from them
/// @param deadline how long one call may take, all its retries included
/// @param attemptTimeout how long one attempt of a call may take, so that one dead node does not
///   eat the whole deadline. After a timeout, attempts take up to three times as long, as far as
///   that leaves time for one more, until answers are quick again
/// @param maxOutstanding how many calls may be under way at once; further ones wait for a place,
///   inside their deadline
/// @param connectTo replaces addresses of nodes, host:port by host:port, as for port-forwards; like
///   `--connect-to` of curl
/// @param tls the TLS files; null for plain text
/// @param login the password or token; if null, only a certificate in `tls` identifies the client
public record KvClientOptions(
    List<String> endpoints,
    Duration deadline,
    Duration attemptTimeout,
    int maxOutstanding,
    Map<String, String> connectTo,
    @Nullable TlsFiles tls,
    @Nullable Login login) {
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[0-9a-fA-F:.]+]|[^:/\\s]+):\\d{1,5}");

  public KvClientOptions {
    endpoints = List.copyOf(endpoints);
    connectTo = Map.copyOf(connectTo);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("a client needs the address of at least one node");
    }
    endpoints.forEach(KvClientOptions::requireAddress);
    connectTo.forEach((from, to) -> {
      requireAddress(from);
      requireAddress(to);
    });
    if (deadline.isNegative() || deadline.isZero()) {
      throw new IllegalArgumentException("a deadline lies in the future, not " + deadline);
    }
    if (attemptTimeout.isNegative() || attemptTimeout.isZero()) {
      throw new IllegalArgumentException("an attempt takes time, not " + attemptTimeout);
    }
    if (login != null && tls == null) {
      throw new IllegalArgumentException(
          "a user or a token needs TLS: without it anybody on the way could read the secret");
    }
    if (maxOutstanding < 1) {
      throw new IllegalArgumentException("at least 1 call must be allowed, not " + maxOutstanding);
    }
  }

  /// Creates options without TLS and without a login.
  ///
  /// @deprecated use [#to] and the methods whose names begin with `with`
  @Deprecated
  public KvClientOptions(
      List<String> endpoints,
      Duration deadline,
      Duration attemptTimeout,
      int maxOutstanding,
      Map<String, String> detours) {
    this(endpoints, deadline, attemptTimeout, maxOutstanding, detours, null, null);
  }

  private static void requireAddress(String address) {
    if (!HOST_AND_PORT.matcher(address).matches()) {
      throw new IllegalArgumentException(
          "an address is host:port, such as 127.0.0.1:7400, not '" + address + "'");
    }
  }

  /// Returns the default options: 3 s for an attempt, and 10 s for a call, which covers two
  /// elections of up to 4 s.
  public static KvClientOptions to(String... endpoints) {
    return new KvClientOptions(
        List.of(endpoints),
        Duration.ofSeconds(10),
        Duration.ofSeconds(3),
        4096,
        Map.of(),
        null,
        null);
  }

  public KvClientOptions withDeadline(Duration deadline) {
    return new KvClientOptions(
        endpoints, deadline, attemptTimeout, maxOutstanding, connectTo, tls, login);
  }

  public KvClientOptions withAttemptTimeout(Duration attemptTimeout) {
    return new KvClientOptions(
        endpoints, deadline, attemptTimeout, maxOutstanding, connectTo, tls, login);
  }

  public KvClientOptions withMaxOutstanding(int maxOutstanding) {
    return new KvClientOptions(
        endpoints, deadline, attemptTimeout, maxOutstanding, connectTo, tls, login);
  }

  public KvClientOptions withConnectTo(Map<String, String> connectTo) {
    return new KvClientOptions(
        endpoints, deadline, attemptTimeout, maxOutstanding, connectTo, tls, login);
  }

  /// @deprecated use [#withConnectTo]
  @Deprecated
  public KvClientOptions withDetours(Map<String, String> detours) {
    return withConnectTo(detours);
  }

  /// @deprecated use [#connectTo]
  @Deprecated
  public Map<String, String> detours() {
    return connectTo;
  }

  public KvClientOptions withTls(TlsFiles tls) {
    return new KvClientOptions(
        endpoints, deadline, attemptTimeout, maxOutstanding, connectTo, tls, login);
  }

  /// Returns these options with a login. Call [#withTls] first.
  public KvClientOptions withLogin(Login login) {
    return new KvClientOptions(
        endpoints, deadline, attemptTimeout, maxOutstanding, connectTo, tls, login);
  }
}
