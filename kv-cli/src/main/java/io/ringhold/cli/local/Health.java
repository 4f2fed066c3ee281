package io.ringhold.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.regex.Pattern;

/// The state of a local node, from the readiness and liveness probes at its management port.
enum Health {
  READY,
  /// The node's disk is empty or was rolled back, so it waits for `kv node replace` to admit it.
  WAITING,
  /// The node serves, but must copy shards before it is ready, which can take hours.
  COPYING,
  /// The node serves, but is not ready until its maintenance is ended.
  MAINTENANCE,
  LIVE,
  SILENT;

  private static final int TIMEOUT_MILLIS = 2_000;
  private static final Pattern COPIES = Pattern.compile("\"copying\": *[1-9]");

  private record Probe(boolean isUp, String body) {}

  static Health of(Cluster cluster, Cluster.Node node) {
    String base = "http://" + cluster.host() + ":" + cluster.managementPort(node) + "/q/health/";
    Probe readiness = probe(base + "ready");
    if (readiness.isUp()) {
      return READY;
    }
    if (readiness.body().contains("\"in maintenance\"")) {
      return MAINTENANCE;
    }
    if (COPIES.matcher(readiness.body()).find()) {
      return COPYING;
    }
    return probe(base + "live").isUp() ? LIVE : SILENT;
  }

  /// Whether to stop waiting for a started node in this state. [#SILENT] is always waited for, and
  /// [#LIVE] only if a `majority` of the nodes runs, because it cannot become ready without one.
  boolean endsStart(boolean majority) {
    return switch (this) {
      case READY, WAITING, COPYING, MAINTENANCE -> true;
      case LIVE -> !majority;
      case SILENT -> false;
    };
  }

  /// Describes this state for the user, as the text after the name of a node that was just started.
  ///
  /// @param kv how the user calls this program
  String describe(Cluster.Node node, String kv) {
    return switch (this) {
      case READY -> "is ready";
      case WAITING ->
          "has an empty disk, or one that was set back, and waits; admit it with: %s node replace %s"
              .formatted(kv, node.name());
      case COPYING ->
          "is running, and copies shards; see how far it is with: %s health".formatted(kv);
      case MAINTENANCE ->
          "is in maintenance; end that with: %s node maintain %s --end".formatted(kv, node.name());
      case LIVE, SILENT -> "is running, but a majority of the nodes is not yet";
    };
  }

  private static Probe probe(String url) {
    try {
      var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      try {
        boolean isUp = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        try (InputStream refusal = connection.getErrorStream()) {
          return new Probe(isUp, refusal == null ? "" : new String(refusal.readAllBytes(), UTF_8));
        }
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return new Probe(false, "");
    }
  }
}
