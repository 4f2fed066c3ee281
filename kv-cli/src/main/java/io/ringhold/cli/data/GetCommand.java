package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.options.Connection;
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
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    header = "Reads one key.",
    description = {
      "Prints the bytes of the value. On a terminal it adds a newline.",
      "Several siblings, or elements of a set, get a line each; --json also shows their context."
    })
public final class GetCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--r",
      paramLabel = "N",
      description = "AVAILABLE: wait for so many replicas (default: the keyspace's R).")
  private int r;

  @Mixin private final ReadLevelOption level = new ReadLevelOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();
  @Mixin private final Connection connection;

  public GetCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      return Modes.either(level.isGiven(), () -> get(client), r != 0, () -> getSiblings(client));
    }
  }

  private int getSiblings(KvClient client) {
    Siblings found = client.available(keyspace.name()).withQuorums(r, 0).get(Utf8.bytes(key));
    List<byte[]> values = found.values();
    if (connection.json()) {
      console.line(
          Modes.json(RecordForm.of(Utf8.bytes(key)), found).with("found", !values.isEmpty()));
    } else if (values.isEmpty()) {
      sayNotFound();
    } else if (values.size() == 1) {
      print(values.getFirst());
    } else {
      console.say("kv: the key has %d values".formatted(values.size()));
      values.forEach(value -> console.line(Utf8.visible(value)));
    }
    return values.isEmpty() ? ExitCode.REFUSED : ExitCode.OK;
  }

  private void sayNotFound() {
    console.say("kv: not found: " + Utf8.visible(Utf8.bytes(key)));
  }

  private int get(KvClient client) {
    Read read = client.get(keyspace.name(), Utf8.bytes(key), level.level());
    if (connection.json()) {
      console.line(json(read));
    } else {
      read.entry().map(Entry::value).ifPresentOrElse(this::print, this::sayNotFound);
    }
    return read.entry().isPresent() ? ExitCode.OK : ExitCode.REFUSED;
  }

  private void print(byte[] value) {
    console.write(value);
    if (console.outIsTerminal()) {
      console.line("");
    }
  }

  private Json json(Read read) {
    Json.Struct answer =
        read.entry().map(ScanCommand::json).orElseGet(() -> RecordForm.of(Utf8.bytes(key)));
    return answer
        .with("found", read.entry().isPresent())
        .with("receipt", Arguments.json(read.receipt()));
  }
}
