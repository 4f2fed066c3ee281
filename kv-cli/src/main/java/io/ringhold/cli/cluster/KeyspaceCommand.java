package io.ringhold.cli.cluster;

import io.ringhold.cli.options.Sizes;
import io.ringhold.client.Keyspace;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "keyspace",
    header = "Creates, lists, limits and drops keyspaces.",
    description = "Commands that read and write keys take --keyspace NAME.",
    synopsisSubcommandLabel = "COMMAND")
public final class KeyspaceCommand {
  private KeyspaceCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new KeyspaceCommand())
        .addSubcommand(new KeyspaceCreateCommand(console))
        .addSubcommand(new KeyspaceListCommand(console))
        .addSubcommand(new KeyspaceDropCommand(console))
        .addSubcommand(new KeyspaceLimitsCommand(console))
        .addSubcommand(new KeyspaceQuotaCommand(console))
        .addSubcommand(new KeyspaceQuorumsCommand(console));
  }

  static final class LimitOptions {
    @Option(names = "--key-max", paramLabel = "SIZE", description = "Largest key, such as 4KiB.")
    private @Nullable String key;

    @Option(
        names = "--value-max",
        paramLabel = "SIZE",
        description = "Largest value, such as 1MiB.")
    private @Nullable String value;

    boolean isEmpty() {
      return key == null && value == null;
    }

    Keyspace.Limits limits() {
      return new Keyspace.Limits(
          key == null ? 0 : Sizes.limit(key), value == null ? 0 : Sizes.limit(value));
    }
  }

  static final class QuorumOptions {
    @Option(names = "--n", paramLabel = "N", description = "Replicas of each key.")
    private int n;

    @Option(names = "--r", paramLabel = "R", description = "Replicas that a read waits for.")
    private int r;

    @Option(names = "--w", paramLabel = "W", description = "Replicas that a write waits for.")
    private int w;

    boolean areGiven() {
      return n != 0 || r != 0 || w != 0;
    }

    Keyspace.Quorums quorums() {
      return new Keyspace.Quorums(n, r, w);
    }
  }

  static String mode(Keyspace keyspace) {
    return keyspace.available() instanceof Keyspace.Available(var policy, var quorums, _, _)
        ? "AVAILABLE N=%d R=%d W=%d %s".formatted(quorums.n(), quorums.r(), quorums.w(), policy)
        : "STRONG";
  }

  static Json json(Keyspace keyspace) {
    Json.Struct json =
        Json.object()
            .with("keyspace", keyspace.name())
            .with("id", keyspace.id())
            .with("key_bytes_max", keyspace.keyBytesMax())
            .with("value_bytes_max", keyspace.valueBytesMax());
    if (keyspace.available()
        instanceof Keyspace.Available(var policy, var quorums, _, var changing)) {
      json.with("mode", "AVAILABLE")
          .with("policy", policy.name())
          .with("n", quorums.n())
          .with("r", quorums.r())
          .with("w", quorums.w())
          .with("changing", changing);
    }
    if (!keyspace.quota().equals(Keyspace.Size.NONE)) {
      json.with("quota", json(keyspace.quota())).with("full", keyspace.full());
    }
    return keyspace.used() == null ? json : json.with("used", json(keyspace.used()));
  }

  private static Json json(Keyspace.Size size) {
    return Json.object().with("bytes", size.bytes()).with("keys", size.keys());
  }

  static String quota(Keyspace keyspace) {
    var limits = new StringJoiner(", ").setEmptyValue("none");
    if (keyspace.quota().bytes() > 0) {
      limits.add(Units.bytes(keyspace.quota().bytes()));
    }
    if (keyspace.quota().keys() > 0) {
      limits.add(Units.count(keyspace.quota().keys()) + " keys");
    }
    return limits.toString();
  }

  static String line(Keyspace keyspace) {
    return "keyspace %s: %skeys up to %s, values up to %s"
        .formatted(
            keyspace.name(),
            keyspace.available() == null ? "" : mode(keyspace) + ", ",
            Units.bytes(keyspace.keyBytesMax()),
            Units.bytes(keyspace.valueBytesMax()));
  }
}
