package io.ringhold.cli.options;

import io.ringhold.cli.local.LastCluster;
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

  /// Runs several commands. Those with the same options share one client.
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

  /// @param deadline replaces `--timeout`
  public KvClient open(Duration deadline) {
    Endpoints nodes = endpoints();
    KvClientOptions options = KvClientOptions.to(nodes.addresses().toArray(String[]::new));
    Duration attempt =
        options.attemptTimeout().compareTo(deadline) < 0 ? options.attemptTimeout() : deadline;
    options = options.withDeadline(deadline).withAttemptTimeout(attempt).withConnectTo(connectTo());
    try {
      options = credentials.in(options);
      if (nodes.needTls() && options.tls() == null) {
        throw Failure.usage(
            "an address with https:// or grpcs:// needs --cacert (or RINGHOLD_CACERT); nothing was sent");
      }
      return KEPT.isBound() && deadline.equals(timeout)
          ? KEPT.get().computeIfAbsent(options, KvClient::connect).unclosable()
          : KvClient.connect(options);
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Set by tools that have made port-forwards to the nodes.
  private Map<String, String> connectTo() {
    var connectTo = new HashMap<String, String>();
    String deprecated = console.environment().getOrDefault("RINGHOLD_DETOURS", "");
    String variable = console.environment().getOrDefault("RINGHOLD_CONNECT_TO", deprecated);
    for (String pair : variable.isBlank() ? new String[0] : variable.strip().split(",", -1)) {
      String[] fromAndTo = pair.split("=", -1);
      if (fromAndTo.length != 2
          || !Endpoints.isAddress(fromAndTo[0])
          || !Endpoints.isAddress(fromAndTo[1])) {
        throw Failure.usage(
            "RINGHOLD_CONNECT_TO: '" + pair + "' is not like node-0.example:7400=127.0.0.1:7400");
      }
      connectTo.put(fromAndTo[0], fromAndTo[1]);
    }
    return connectTo;
  }

  private Endpoints endpoints() {
    if (!endpoints.isEmpty()) {
      return Endpoints.of(String.join(",", endpoints));
    }
    String variable = console.environment().getOrDefault("RINGHOLD_ENDPOINTS", "");
    return variable.isBlank()
        ? new Endpoints(LastCluster.endpoints(console.environment()), false)
        : Endpoints.of(variable);
  }
}
