package io.ringhold.cli.data;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.options.RangeOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Deleted;
import io.ringhold.client.KvClient;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "del",
    header = "Deletes keys, or all keys of a prefix or range.",
    description = {
      "Exits 1 when a named key does not exist in a STRONG keyspace; the others are deleted.",
      "A prefix is literal: it has no wildcards. Deleting several keys or a range needs a STRONG",
      "keyspace and is not atomic. If it stops, run it again.",
      "  kv del --prefix sess_ --dry-run"
    })
public final class DeleteCommand extends ClientCommand {
  @Parameters(paramLabel = "KEY", description = "The keys.")
  private List<String> keys = List.of();

  @Option(names = "--all", description = "Delete every key of the keyspace.")
  private boolean all;

  @Option(
      names = "--dry-run",
      description = "Delete nothing: count the keys of the range, and print the first 10.")
  private boolean dryRun;

  @Mixin private final RangeOption range = new RangeOption();
  @Mixin private final UpdateOptions update = new UpdateOptions();
  @Mixin private final ConditionOption condition = new ConditionOption();
  @Mixin private final FenceOption fence;
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public DeleteCommand(Console console) {
    super(console);
    fence = new FenceOption(console.environment());
  }

  @Override
  public Integer call() {
    if (mistake() instanceof String mistake) {
      throw Failure.usage(mistake + "; nothing was deleted (see: kv del --help)");
    }
    List<byte[]> named = keys.stream().distinct().map(Utf8::bytes).toList();
    try (var client = connection.open()) {
      return switch (keys.size()) {
        case 0 ->
            KeyspaceModes.strongOnly("deletion of a range", () -> deleteRange(fence.on(client)));
        case 1 ->
            KeyspaceModes.either(
                condition.isGiven() || fence.isGiven(),
                () -> delete(fence.on(client), named.getFirst()),
                update.areGiven(),
                () -> update(client, named.getFirst()));
        default -> deleteMany(fence.on(client), named);
      };
    }
  }

  private @Nullable String mistake() {
    if (range.hasEmptyBound()) {
      return "--prefix, --from and --to must not be empty; to delete every key, give --all";
    }
    if (keys.isEmpty() ? range.isGiven() == all : range.isGiven() || all) {
      return "give either KEY..., a range such as --prefix P, or --all";
    }
    if (keys.size() != 1 && (condition.isGiven() || update.areGiven())) {
      return "--if-version, --if-absent, --context and --w need exactly one key";
    }
    return dryRun && !keys.isEmpty() ? "--dry-run needs a range or --all" : null;
  }

  private int deleteRange(KvClient client) {
    var work = new RangeOperations(console, connection.json(), client, keyspace.name(), range);
    if (dryRun) {
      work.dryRunDelete();
    } else {
      work.delete();
    }
    return ExitCode.OK;
  }

  private int deleteMany(KvClient client, List<byte[]> named) {
    List<Boolean> existed = client.deleteMany(keyspace.name(), named);
    for (int i = 0; i < named.size(); i++) {
      if (connection.json()) {
        console.line(RecordForm.of(named.get(i)).with("existed", existed.get(i)));
      } else if (!existed.get(i)) {
        console.say(ResultFormat.notFound(named.get(i)));
      }
    }
    if (!connection.json()) {
      console.line("deleted " + ResultFormat.keys(Collections.frequency(existed, true)));
    }
    return existed.contains(false) ? ExitCode.REFUSED : ExitCode.OK;
  }

  private int update(KvClient client, byte[] key) {
    Siblings left = update.on(client, keyspace).delete(key, update.context());
    return KeyspaceModes.written(
        console,
        connection,
        left,
        left.values().isEmpty()
            ? "OK"
            : "OK; values that were written meanwhile stay: " + left.values().size());
  }

  private int delete(KvClient client, byte[] key) {
    Deleted deleted = condition.write(key, only -> client.delete(keyspace.name(), key, only));
    if (connection.json()) {
      console.line(
          ResultFormat.json(
              Json.object().with("existed", deleted.existed()),
              deleted.version(),
              deleted.receipt()));
    } else if (deleted.existed()) {
      console.line(ResultFormat.text(deleted.version(), deleted.receipt()));
    } else {
      console.say(ResultFormat.notFound(key) + " (nothing to delete)");
    }
    return deleted.existed() ? ExitCode.OK : ExitCode.REFUSED;
  }
}
