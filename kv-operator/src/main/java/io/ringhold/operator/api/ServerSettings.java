package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings of the server. One that is not set has the server's default. A change restarts the
/// members one by one.
public final class ServerSettings {
  /// Minutes for which a shard keeps its changes for watchers and backups.
  @Min(1)
  @Max(1_000_000)
  public @Nullable Integer historyMinutes;

  /// The most MiB of its past changes that each shard keeps for watchers and backups.
  @Min(1)
  @Max(1_000_000)
  public @Nullable Integer historyMib;

  /// A member takes no new data when less than this many MiB of its volume are free.
  @Min(0)
  @Max(1_000_000)
  public @Nullable Integer diskFreeMibMin;

  /// MiB per second that the flushes and compactions of a member may write. 0 means no limit.
  @Min(0)
  @Max(1_000_000)
  public @Nullable Integer compactionMibPerSecond;

  /// The only names, besides localhost and IP addresses, that the HTTP API answers to.
  @Size(min = 1, max = 32)
  public @Nullable List<@Pattern(ObjectName.PATTERN) @Size(max = 253) String> httpHosts;

  /// Format of the members' logs.
  public @Nullable LogFormat logFormat;

  /// URL of a collector's OTLP/gRPC port, for example `http://collector.monitoring:4317`. If not
  /// set, tracing is off. If a NetworkPolicy of yours limits the egress of the members, allow it
  /// there.
  @Pattern("^https?://[-.A-Za-z0-9]+:[0-9]{1,5}$")
  @Size(max = 270)
  public @Nullable String tracingEndpoint;

  /// Fraction of the calls that arrive without a trace context that are traced, for example 0.01.
  @Min(0)
  @Max(1)
  public @Nullable Double tracingSampleRatio;

  /// How log lines are written.
  public enum LogFormat {
    /// The log is plain text for people.
    Text,
    /// One JSON object on each line.
    Json
  }
}
