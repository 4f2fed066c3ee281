package io.ringhold.cli.options;

import io.ringhold.tooling.console.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options `--snapshot` and `--no-snapshot`, which override whether a command reads one
/// consistent state of all shards.
public final class SnapshotOption {
  @Option(
      names = "--snapshot",
      negatable = true,
      description =
          "STRONG: read one state of all shards. Counts, exports and statements that aggregate, group or sort do so by default.")
  private @Nullable Boolean snapshot;

  public boolean isGiven() {
    return Boolean.TRUE.equals(snapshot);
  }

  public boolean isDeclined() {
    return Boolean.FALSE.equals(snapshot);
  }

  public void refuseWith(ReadLevelOption level) {
    if (isGiven() && level.isGiven()) {
      throw Failure.usage(
          "a snapshot is linearizable; give either --snapshot, or one of --session, --bounded and --stale");
    }
  }
}
