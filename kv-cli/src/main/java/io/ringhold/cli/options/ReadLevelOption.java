package io.ringhold.cli.options;

import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/// The `--session`, `--bounded` and `--stale` options. Without them a read is linearizable.
public final class ReadLevelOption {
  private static final class Choice {
    @Option(
        names = "--session",
        required = true,
        paramLabel = "S:T:I",
        description = "From any replica that has reached this receipt.")
    @Nullable Receipt session;

    @Option(
        names = "--bounded",
        required = true,
        paramLabel = "MS",
        converter = Millis.class,
        description = "From any replica whose state is at most this old: 500 (ms), 2s.")
    int boundedMillis;

    @Option(
        names = "--stale",
        required = true,
        description = "From any replica, however old its state is.")
    boolean stale;
  }

  private static final class Millis implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return text.chars().anyMatch(Character::isLetter)
          ? Math.clamp(Arguments.duration(text).toMillis(), 0, Integer.MAX_VALUE)
          : Arguments.smallCount(text);
    }
  }

  @ArgGroup private @Nullable Choice choice;

  public boolean isGiven() {
    return choice != null;
  }

  /// Opens a scan at the chosen read level. With none, it is linearizable, or a quorum read in an
  /// AVAILABLE keyspace.
  public Scan scan(KvClient client, String keyspace, ScanRange range) {
    return isGiven() ? client.scan(keyspace, range, level()) : client.scan(keyspace, range);
  }

  public Scan scanKeys(KvClient client, String keyspace, ScanRange range) {
    return isGiven() ? client.scanKeys(keyspace, range, level()) : client.scanKeys(keyspace, range);
  }

  public ReadLevel level() {
    if (choice == null) {
      return ReadLevel.LINEARIZABLE;
    }
    if (choice.session != null) {
      return ReadLevel.session(choice.session);
    }
    return choice.stale
        ? ReadLevel.STALE
        : ReadLevel.bounded(Duration.ofMillis(choice.boundedMillis));
  }
}
