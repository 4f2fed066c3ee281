package io.ringhold.cli.data;

import io.ringhold.client.Fence;
import io.ringhold.client.KvClient;
import io.ringhold.tooling.console.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Part of the commands that write.
final class FenceOption {
  @Option(
      names = "--fence",
      paramLabel = "LEASE:TOKEN",
      description = "Only while this lease is held; kv lock sets $RINGHOLD_FENCE.")
  private @Nullable String fence;

  @Option(
      names = "--attach",
      description = "With --fence: what is put is deleted when the lease ends. Needs its {tag}.")
  private boolean attach;

  boolean isGiven() {
    return fence != null || attach;
  }

  KvClient on(KvClient client) {
    if (fence == null && attach) {
      throw Failure.usage("--attach needs --fence");
    }
    try {
      return fence == null ? client : client.fenced(Fence.parse(fence), attach);
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }
}
