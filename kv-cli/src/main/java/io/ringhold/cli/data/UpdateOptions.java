package io.ringhold.cli.data;

import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.KvClient;
import picocli.CommandLine.Option;

/// The `--w` (write quorum) and `--context` options of writes to an AVAILABLE keyspace.
final class UpdateOptions {
  @Option(
      names = "--w",
      paramLabel = "N",
      description = "AVAILABLE: wait for so many replicas (default: the keyspace's W).")
  private int w;

  @Option(
      names = "--context",
      paramLabel = "CONTEXT",
      description = "AVAILABLE: supersede the values that get --json showed with this context.")
  private String context = "";

  boolean areGiven() {
    return w != 0 || !context.isEmpty();
  }

  String context() {
    return context;
  }

  AvailableKeyspace on(KvClient client, KeyspaceOption keyspace) {
    return client.available(keyspace.name()).withQuorums(0, w);
  }
}
