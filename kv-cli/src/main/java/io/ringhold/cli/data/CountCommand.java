package io.ringhold.cli.data;

import io.ringhold.cli.options.ClientCommand;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "count",
    header = "Counts keys.",
    description = "Counts all keys, those of a range, or those of the named keys that exist.")
public final class CountCommand extends ClientCommand {
  @Parameters(paramLabel = "KEY", description = "STRONG: count only these keys.")
  private List<String> keys = List.of();

  @Mixin private final RangeOption range = new RangeOption();
  @Mixin private final SnapshotOption snapshot = new SnapshotOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public CountCommand(Console console) {
    super(console);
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
      printResult(Json.object().with("count", count), Long.toString(count));
    }
    return ExitCode.OK;
  }

  private long inRange(KvClient client) {
    var work = new RangeOperations(console, connection.json(), client, keyspace.name(), range);
    return work.count(snapshot);
  }

  private long existing(KvClient client) {
    List<byte[]> asked = keys.stream().map(Utf8::bytes).toList();
    return client.getMany(keyspace.name(), asked, ReadLevel.LINEARIZABLE).stream()
        .filter(read -> read.entry().isPresent())
        .count();
  }
}
