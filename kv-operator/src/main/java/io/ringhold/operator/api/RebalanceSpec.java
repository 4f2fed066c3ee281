package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.ringhold.operator.api.KvClusterSpec.Mode;

/// How shards move from member to member.
public final class RebalanceSpec {
  /// Auto: the operator moves shards so that all members have equal load, for example after new
  /// members have joined. Manual: you do it with `kv rebalance`.
  @Default("Auto")
  public Mode mode = Mode.Auto;

  /// Number of shards that can move at the same time in the whole cluster. 0 lets it grow with the
  /// number of members.
  @Default("2")
  @Min(0)
  @Max(64)
  public int movesAtOnce = 2;

  /// Bytes per second that each member can send while shards move. 0 means no limit.
  @Default("0")
  @Min(0)
  public long bytesPerSecond;
}
