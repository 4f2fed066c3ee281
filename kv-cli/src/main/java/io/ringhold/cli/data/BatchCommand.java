package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.EncodingOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.client.BatchResult;
import io.ringhold.client.Mutation;
import io.ringhold.client.Scope;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "batch",
    header = "Applies all operations in a file, or none of them.",
    description = {
      "Each line is a JSON object:",
      "  {\"put\":{\"key\":\"{user1}name\",\"value\":\"Ada\"}}",
      "  {\"put\":{\"key\":\"{user1}mail\",\"value\":\"a@b.c\",\"if_absent\":true}}   (or \"if_version\":N)",
      "  {\"delete\":{\"key\":\"{user1}old\"}}",
      "  {\"increment\":{\"key\":\"{user1}visits\",\"by\":1}}",
      "Other operations are \"expire\" with \"ttl_ms\", and \"persist\".",
      "The objects can also be in an array, or in the body of a batch over HTTP.",
      "The keys can be in any shards. Keys with the same {tag} are faster.",
      "Nothing is applied when a line is malformed or a condition does not hold."
    })
public final class BatchCommand extends ClientCommand {
  @Parameters(paramLabel = "FILE", description = "The file, also in gzip, or - for stdin.")
  private String file = "";

  @Option(
      names = "--per-shard",
      description = "Faster, but not atomic: each shard applies all of its part or nothing.")
  private boolean perShard;

  @Mixin private final EncodingOption encoding = new EncodingOption();
  @Mixin private final FenceOption fence;
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public BatchCommand(Console console) {
    super(console);
    fence = new FenceOption(console.environment());
  }

  @Override
  public Integer call() {
    BatchFile batch = read();
    if (perShard && batch.scope() == Scope.ATOMIC) {
      throw Failure.usage(
          "the file has the scope ATOMIC, which --per-shard contradicts; nothing was applied; remove one of them");
    }
    Scope scope = perShard || batch.scope() == Scope.PER_SHARD ? Scope.PER_SHARD : Scope.ATOMIC;
    List<Mutation> operations = batch.operations();
    try (var client = connection.open()) {
      BatchResult result = fence.on(client).batch(keyspace.name(), operations, scope);
      if (connection.json()) {
        console.line(json(result));
      } else {
        String receipts =
            result.receipts().stream().map(Arguments::text).collect(Collectors.joining(" "));
        console.line("OK " + operations.size() + " operations, receipts " + receipts);
      }
    }
    return ExitCode.OK;
  }

  private BatchFile read() {
    try (var in = InputFile.openUnpacked(file, console.in())) {
      return BatchFile.read(in, encoding);
    }
  }

  private static Json json(BatchResult result) {
    return Json.object()
        .with("receipts", Json.array(result.receipts(), Arguments::json))
        .with("versions", Json.array(result.versions(), Json::number));
  }
}
