package io.ringhold.cli.data;

import io.ringhold.cli.options.Connection;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.options.RangeOption;
import io.ringhold.cli.options.SnapshotOption;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "count",
    header = "Counts keys.",
    description = "Counts all keys, those of a range, or those of the named keys that exist.")
public final class CountCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "KEY", description = "STRONG: count only these keys.")
  private List<String> keys = List.of();

  @Mixin private final RangeOption range = new RangeOption();
  @Mixin private final SnapshotOption snapshot = new SnapshotOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();
  @Mixin private final Connection connection;

  public CountCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  @Override
  public Integer call() {
    if (!keys.isEmpty() && range.isGiven()) {
      throw Failure.usage("give either keys or a range (see: kv count --help)");
    }
    if (!keys.isEmpty() && snapshot.isGiven()) {
      throw Failure.usage("--snapshot is for a range; kv txn reads named keys at one moment");
    }
    try (var client = connection.open()) {
      long count = keys.isEmpty() ? inRange(client) : existing(client);
      console.line(
          connection.json() ? Json.object().with("count", count).toString() : Long.toString(count));
    }
    return ExitCode.OK;
  }

  private long inRange(KvClient client) {
    var work = new RangeWork(console, connection.json(), client, keyspace.name(), range);
    return work.count(snapshot.isGiven());
  }

  private long existing(KvClient client) {
    List<byte[]> asked = keys.stream().map(Utf8::bytes).toList();
    return client.getMany(keyspace.name(), asked, ReadLevel.LINEARIZABLE).stream()
        .filter(read -> read.entry().isPresent())
        .count();
  }
}
