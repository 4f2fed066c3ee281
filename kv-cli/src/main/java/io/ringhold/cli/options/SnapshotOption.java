package io.ringhold.cli.options;

import io.ringhold.tooling.console.Failure;
import picocli.CommandLine.Option;

/// The `--snapshot` option, which makes a range read see one consistent state of all shards.
public final class SnapshotOption {
  @Option(
      names = "--snapshot",
      description = "STRONG: read one state of all shards. Taking it pauses writes briefly.")
  private boolean isGiven;

  public boolean isGiven() {
    return isGiven;
  }

  public void refuseWith(ReadLevelOption level) {
    if (isGiven && level.isGiven()) {
      throw Failure.usage(
          "a snapshot is linearizable; give either --snapshot, or one of --session, --bounded and --stale");
    }
  }
}
