package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Written;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "ttl",
    header = "Reads, sets or clears the time to live of a key.",
    description = {
      "With only a KEY it prints the time that is left, such as 1h29m58.2s, or none.",
      "A change keeps the value and gives it a new version. Exits 1 when the key does not exist."
    })
public final class TtlCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TIME",
      description = "The new time to live, from now: 30s, 1h30m, 4d.")
  private Duration ttl = Duration.ZERO;

  @Option(names = "--clear", description = "Keep the key for ever.")
  private boolean clears;

  @Mixin private final ConditionOption condition = new ConditionOption();
  @Mixin private final FenceOption fence;
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public TtlCommand(Console console) {
    super(console);
    fence = new FenceOption(console.environment());
  }

  @Override
  public Integer call() {
    boolean changes = clears || !ttl.isZero();
    if (clears && !ttl.isZero()) {
      throw Failure.usage("give either a TIME or --clear");
    }
    if (!changes && (condition.isGiven() || fence.isGiven())) {
      throw Failure.usage("a condition or a fence needs a TIME or --clear");
    }
    return KeyspaceModes.strongOnly("times to live", () -> ask(changes));
  }

  private int ask(boolean changes) {
    byte[] bytes = Utf8.bytes(key);
    try (var client = connection.open()) {
      Optional<String> answer =
          changes
              ? condition
                  .write(bytes, only -> fence.on(client).setTtl(keyspace.name(), bytes, ttl, only))
                  .map(this::changed)
              : client.ttl(keyspace.name(), bytes).map(this::left);
      answer.ifPresentOrElse(console::line, this::sayNotFound);
      return answer.isPresent() ? ExitCode.OK : ExitCode.REFUSED;
    }
  }

  private String changed(Written written) {
    return connection.json()
        ? ResultFormat.json(json(true), written.version(), written.receipt()).toString()
        : ResultFormat.text(written.version(), written.receipt());
  }

  private String left(Duration left) {
    if (connection.json()) {
      return (left.isZero() ? json(true) : json(true).with("ttl_ms", left.toMillis())).toString();
    }
    return left.isZero() ? "none" : Arguments.text(left);
  }

  private void sayNotFound() {
    if (connection.json()) {
      console.line(json(false));
    } else {
      console.say(ResultFormat.notFound(Utf8.bytes(key)));
    }
  }

  private Json.Struct json(boolean found) {
    return RecordForm.of(Utf8.bytes(key)).with("found", found);
  }
}
