package io.ringhold.cli.data;

import io.ringhold.client.Fence;
import io.ringhold.client.KvClient;
import io.ringhold.tooling.console.Failure;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--fence` and `--attach` options: write only while a lease is held, and tie keys to it.
final class FenceOption {
  static final String FENCE = "RINGHOLD_FENCE";
  static final String FENCE_CLUSTER = "RINGHOLD_FENCE_CLUSTER";

  private final Map<String, String> environment;

  @Option(
      names = "--fence",
      paramLabel = "LEASE:TOKEN",
      description = "Only while this lease is held; kv lock sets $RINGHOLD_FENCE.")
  private @Nullable String fence;

  @Option(
      names = "--attach",
      description = "With --fence: what is put is deleted when the lease ends. Needs its {tag}.")
  private boolean attach;

  FenceOption(Map<String, String> environment) {
    this.environment = environment;
  }

  boolean isGiven() {
    return fence != null || attach;
  }

  KvClient on(KvClient client) {
    if (fence == null && attach) {
      throw Failure.usage("--attach needs --fence");
    }
    try {
      return fence == null
          ? client
          : client.fenced(Fence.parse(fence), attach).inCluster(clusterOf(fence));
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Returns `$RINGHOLD_FENCE_CLUSTER` if `given` is the fence that `kv lock` has set, or else "".
  private String clusterOf(String given) {
    return given.equals(environment.get(FENCE)) ? environment.getOrDefault(FENCE_CLUSTER, "") : "";
  }
}
