package io.ringhold.cli.data;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.Incremented;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "increment",
    header = "Adds to a number, and prints the sum.",
    description = {
      "STRONG: the value is a whole number as text, and a missing key counts as 0. The increment is",
      "applied once, and keeps the time to live. AVAILABLE: the keyspace must hold counters."
    })
public final class IncrementCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "N",
      description = "May be negative (default: 1).")
  private long by = 1;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "The time to live, if this creates the key.")
  private Duration ttl = Duration.ZERO;

  @Mixin private final UpdateOptions update = new UpdateOptions();
  @Mixin private final ConditionOption condition = new ConditionOption();
  @Mixin private final FenceOption fence;
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public IncrementCommand(Console console) {
    super(console);
    fence = new FenceOption(console.environment());
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      return KeyspaceModes.either(
          needsStrong(),
          () -> increment(fence.on(client)),
          update.areGiven(),
          () -> update(client));
    }
  }

  private boolean needsStrong() {
    return condition.isGiven() || fence.isGiven() || !ttl.isZero();
  }

  private int increment(KvClient client) {
    if (!needsStrong()) {
      // Fails at once in an AVAILABLE keyspace, also on older nodes, which do not know the next
      // call.
      client.get(keyspace.name(), Utf8.bytes(key), ReadLevel.LINEARIZABLE);
    }
    Incremented sum =
        condition.write(
            Utf8.bytes(key),
            only -> client.increment(keyspace.name(), Utf8.bytes(key), by, only, ttl));
    if (connection.json()) {
      console.line(
          ResultFormat.json(
              Json.object().with("value", sum.number()), sum.version(), sum.receipt()));
    } else {
      console.line(Long.toString(sum.number()));
    }
    return ExitCode.OK;
  }

  private int update(KvClient client) {
    Siblings now = update.on(client, keyspace).increment(Utf8.bytes(key), by);
    return KeyspaceModes.written(
        console, connection, now, now.context().isEmpty() ? "OK" : Long.toString(now.count()));
  }
}
