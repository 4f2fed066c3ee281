package io.ringhold.cli.options;

import io.ringhold.cli.local.LastCluster;
import io.ringhold.client.Environment;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.tooling.connection.CredentialOptions;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.JsonOption;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of every command that talks to a cluster.
public final class Connection {
  private static final ScopedValue<Map<KvClientOptions, KvClient>> KEPT = ScopedValue.newInstance();

  private final Console console;

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT,...",
      hideParamSyntax = true,
      split = ",",
      description = "One or more nodes of the cluster. kv finds the others by itself.")
  private List<String> endpoints = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      description =
          "Limit for one request with its retries: 500ms, 10s, 2m (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ofSeconds(10);

  @Mixin private final CredentialOptions credentials;
  @Mixin private final JsonOption output = new JsonOption();

  public Connection(Console console) {
    this.console = console;
    credentials = new CredentialOptions(console);
  }

  public boolean json() {
    return output.json();
  }

  /// Calls `commands`, during which [#open()] reuses one client for equal options, and returns its
  /// exit code. The clients are closed afterwards.
  public static int keptOpen(ScopedValue.CallableOp<Integer, IOException> commands)
      throws IOException {
    Map<KvClientOptions, KvClient> clients = new HashMap<>();
    try {
      return ScopedValue.where(KEPT, clients).call(commands);
    } finally {
      clients.values().forEach(KvClient::close);
    }
  }

  public KvClient open() {
    return open(timeout);
  }

  /// @param deadline the time limit for each call of the client, instead of `--timeout`
  public KvClient open(Duration deadline) {
    try {
      Environment environment = credentials.environment();
      KvClientOptions options = environment.options(endpoints(environment));
      Duration attempt =
          options.attemptTimeout().compareTo(deadline) < 0 ? options.attemptTimeout() : deadline;
      options = options.withDeadline(deadline).withAttemptTimeout(attempt);
      KvClient client =
          KEPT.isBound() && deadline.equals(timeout)
              ? KEPT.get().computeIfAbsent(options, KvClient::connect).unclosable()
              : KvClient.connect(options);
      // A command that has begun in one cluster must not finish in another.
      return client.inOneCluster();
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }

  private String endpoints(Environment environment) {
    return endpoints.isEmpty()
        ? environment
            .endpoints()
            .orElseGet(() -> String.join(",", LastCluster.endpoints(console.environment())))
        : String.join(",", endpoints);
  }
}
