package io.ringhold.cli.data;

import io.ringhold.cli.data.TxnForm.Item;
import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.EncodingOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.client.ConditionFailedException;
import io.ringhold.client.Entry;
import io.ringhold.client.FencedException;
import io.ringhold.client.KvException;
import io.ringhold.client.TxnResult;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "txn",
    header = "Checks, reads and writes any keys in one transaction.",
    description = {
      "The file is one JSON object, as over HTTP. Each of its lists may be missing:",
      "  {\"checks\":[{\"key\":\"a\",\"if_version\":3}],",
      "   \"reads\":[{\"key\":\"c\"}],",
      "   \"writes\":[{\"put\":{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":5000}},{\"delete\":{\"key\":\"b\"}}]}",
      "A check has one of \"if_version\":N, \"if_absent\":true, \"if_value\":\"text\" and \"if_held\":TOKEN.",
      "With \"if_held\", the key is a lease, and TOKEN is the number that its holder got: the key's version.",
      "With \"if_count\":N, so many keys exist from \"key\" up to \"end\", within one {tag}.",
      "Other writes are \"increment\" with \"by\", \"expire\" with \"ttl_ms\", and \"persist\".",
      "Each key may have a \"keyspace\" beside it. Reads see the state before the writes.",
      "Nothing is applied when the file is malformed or a check does not hold."
    })
public final class TxnCommand extends ClientCommand {
  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      defaultValue = "-",
      description = "The file, also in gzip, or - for stdin (default).")
  private String file = "-";

  @Mixin private final EncodingOption encoding = new EncodingOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public TxnCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    TxnForm form = read();
    try (var client = connection.open()) {
      TxnResult result = client.txn(form.txn());
      if (connection.json()) {
        console.line(json(form, result));
      } else {
        print(form, result);
      }
    } catch (ConditionFailedException | FencedException e) {
      throw namingTheCheck(e, form.checks());
    }
    return ExitCode.OK;
  }

  private TxnForm read() {
    try (var in = InputFile.openUnpacked(file, console.in())) {
      return TxnFile.read(in, encoding, keyspace.name());
    }
  }

  /// Adds the kind and keyspace of the failed check to the error, since the node names neither.
  private static KvException namingTheCheck(KvException e, List<Item> checks) {
    String position = e.metadata().getOrDefault("operation", "");
    if (!position.matches("\\d{1,9}") || Integer.parseInt(position) >= checks.size()) {
      return e;
    }
    Item check = checks.get(Integer.parseInt(position));
    String why =
        String.valueOf(e.getMessage())
            .replaceFirst("the condition of operation \\d+ does not hold: ", "");
    String message =
        "checks[%s], %s of the key %s in keyspace %s, does not hold: %s"
            .formatted(position, check.verb(), Utf8.visible(check.key()), check.keyspace(), why);
    return new KvException(e.kind(), e.reason(), message, e.metadata(), e);
  }

  private void print(TxnForm form, TxnResult result) {
    for (int i = 0; i < form.reads().size(); i++) {
      Optional<Entry> entry = result.reads().get(i).entry();
      print(
          form.reads().get(i),
          entry
              .map(found -> "version " + found.version() + "\t" + Utf8.visible(found.value()))
              .orElse("not found"));
    }
    for (int i = 0; i < form.writes().size(); i++) {
      Item write = form.writes().get(i);
      boolean wasMissing = write.verb().equals("del") && !result.existed().get(i);
      print(write, wasMissing ? "not found" : "version " + result.versions().get(i));
    }
    String receipts =
        result.receipts().stream().map(Arguments::text).collect(Collectors.joining(" "));
    console.line("OK transaction " + result.transaction() + ", receipts " + receipts);
  }

  private void print(Item item, String outcome) {
    console.line(item.verb() + "\t" + Utf8.visible(item.key()) + "\t" + outcome);
  }

  private static Json json(TxnForm form, TxnResult result) {
    List<Json> reads =
        IntStream.range(0, form.reads().size())
            .mapToObj(i -> GetCommand.json(form.reads().get(i).key(), result.reads().get(i)))
            .toList();
    return Json.object()
        .with("transaction", result.transaction())
        .with("reads", new Json.Array(reads))
        .with("versions", Json.array(result.versions(), Json::number))
        .with("existed", Json.array(result.existed(), Json.Flag::new))
        .with("receipts", Json.array(result.receipts(), Arguments::json));
  }
}
