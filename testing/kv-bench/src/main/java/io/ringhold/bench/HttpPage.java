package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;

/// Fetches an HTTP page from a local server, and sums Prometheus series in it.
record HttpPage(String text) {
  private static final int TIMEOUT_MILLIS = 10_000;

  static HttpPage at(int port, String path) throws IOException {
    var url = URI.create("http://127.0.0.1:" + port + path).toURL();
    var connection = url.openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (var in = connection.getInputStream()) {
      return new HttpPage(new String(in.readAllBytes(), UTF_8));
    }
  }

  long sum(String prefix) {
    return (long)
        text.lines()
            .filter(line -> line.startsWith(prefix))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .sum();
  }
}
