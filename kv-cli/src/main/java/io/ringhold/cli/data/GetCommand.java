package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.options.ReadLevelOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.Read;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    header = "Reads keys.",
    description = {
      "Prints the bytes of the value. On a terminal it adds a newline.",
      "Of several keys it prints lines as scan does, in the given order. Exits 1 if one is missing.",
      "Several siblings, or elements of a set, get a line each; --json also shows their context."
    })
public final class GetCommand extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "KEY", description = "The keys.")
  private List<String> keys = List.of();

  @Option(names = "--newline", description = "End the value with a newline, as on a terminal.")
  private boolean newline;

  @Option(
      names = "--r",
      paramLabel = "N",
      description = "AVAILABLE: wait for so many replicas (default: the keyspace's R).")
  private int r;

  @Mixin private final ReadLevelOption level = new ReadLevelOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public GetCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    List<byte[]> asked = keys.stream().map(Utf8::bytes).toList();
    try (var client = connection.open()) {
      return KeyspaceModes.either(
          level.isGiven(), () -> get(client, asked), r != 0, () -> getSiblings(client, asked));
    }
  }

  private int getSiblings(KvClient client, List<byte[]> asked) {
    boolean foundAll = true;
    for (byte[] key : asked) {
      Siblings found = client.available(keyspace.name()).withQuorums(r, 0).get(key);
      if (connection.json()) {
        console.line(
            KeyspaceModes.json(RecordForm.of(key), found).with("found", !found.values().isEmpty()));
      } else {
        print(key, found.values());
      }
      foundAll &= !found.values().isEmpty();
    }
    return foundAll ? ExitCode.OK : ExitCode.REFUSED;
  }

  private int get(KvClient client, List<byte[]> asked) {
    // Nodes of every release answer the get of one key.
    List<Read> reads =
        asked.size() == 1
            ? List.of(client.get(keyspace.name(), asked.getFirst(), level.level()))
            : client.getMany(keyspace.name(), asked, level.level());
    for (int i = 0; i < asked.size(); i++) {
      if (connection.json()) {
        console.line(json(asked.get(i), reads.get(i)));
      } else {
        print(asked.get(i), reads.get(i).entry().map(Entry::values).orElse(List.of()));
      }
    }
    return reads.stream().allMatch(read -> read.entry().isPresent())
        ? ExitCode.OK
        : ExitCode.REFUSED;
  }

  private void print(byte[] key, List<byte[]> values) {
    if (values.isEmpty()) {
      console.say(ResultFormat.notFound(key));
    } else if (keys.size() > 1) {
      values.forEach(value -> console.line(ScanCommand.line(key, value)));
    } else if (values.size() > 1) {
      console.say("kv: the key has %d values".formatted(values.size()));
      values.forEach(value -> console.line(Utf8.visible(value)));
    } else {
      console.write(values.getFirst());
      if (newline || console.outIsTerminal()) {
        console.line("");
      }
    }
  }

  static Json json(byte[] key, Read read) {
    Json.Struct answer = read.entry().map(ScanCommand::json).orElseGet(() -> RecordForm.of(key));
    return answer
        .with("found", read.entry().isPresent())
        .with("receipt", Arguments.json(read.receipt()));
  }
}
