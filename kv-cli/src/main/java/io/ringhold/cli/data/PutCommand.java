package io.ringhold.cli.data;

import io.ringhold.api.text.Encoding;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.Siblings;
import io.ringhold.client.Written;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "put", header = "Writes one key.")
public final class PutCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value, or - to read it from stdin.")
  private @Nullable String value;

  @Option(names = "--file", paramLabel = "FILE", description = "Take the value from this file.")
  private @Nullable String file;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "Time to live: 30s, 2m, 3h, 4d. The key is absent afterwards.")
  private Duration ttl = Duration.ZERO;

  @Option(
      names = "--keep-ttl",
      description = "Keep the time to live that the key has. Otherwise a put clears it.")
  private boolean keepsTtl;

  @Option(
      names = "--replace",
      description = "AVAILABLE: read the key first, and supersede all its values.")
  private boolean replaces;

  @Mixin private final UpdateOptions update = new UpdateOptions();
  @Mixin private final ConditionOption condition = new ConditionOption();
  @Mixin private final FenceOption fence;
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public PutCommand(Console console) {
    super(console);
    fence = new FenceOption(console.environment());
  }

  @Override
  public Integer call() {
    if (keepsTtl && !ttl.isZero()) {
      throw Failure.usage("give either --ttl or --keep-ttl");
    }
    byte[] bytes = bytes();
    try (var client = connection.open()) {
      return KeyspaceModes.either(
          condition.isGiven() || fence.isGiven() || !ttl.isZero() || keepsTtl,
          () -> put(fence.on(client), bytes),
          update.areGiven() || replaces,
          () -> update(update.on(client, keyspace), bytes));
    }
  }

  private int update(AvailableKeyspace available, byte[] bytes) {
    if (replaces && !update.context().isEmpty()) {
      throw Failure.usage("give either --context or --replace");
    }
    Siblings now =
        replaces
            ? available.replace(Utf8.bytes(key), bytes)
            : available.put(Utf8.bytes(key), bytes, update.context());
    int values = now.values().size();
    return KeyspaceModes.written(
        console,
        connection,
        now,
        values > 1
            ? "OK; the key has %d siblings now. Resolve them with --context or --replace"
                .formatted(values)
            : "OK");
  }

  private int put(KvClient client, byte[] bytes) {
    Written written =
        condition.write(
            Utf8.bytes(key),
            only ->
                keepsTtl
                    ? client.putKeepingTtl(keyspace.name(), Utf8.bytes(key), bytes, only)
                    : client.put(keyspace.name(), Utf8.bytes(key), bytes, only, ttl));
    if (connection.json()) {
      console.line(ResultFormat.json(Json.object(), written.version(), written.receipt()));
    } else {
      console.line(ResultFormat.text(written.version(), written.receipt()));
    }
    return ExitCode.OK;
  }

  private byte[] bytes() {
    if ((value == null) == (file == null)) {
      throw Failure.usage("give either a VALUE or --file (see: kv put --help)");
    }
    if (value != null && !value.equals("-")) {
      return Utf8.bytes(value);
    }
    try (var in = InputFile.open(file == null ? "-" : file, console.in())) {
      byte[] content = in.readAtMost(InputFile.VALUE_BYTES_MAX);
      // A value can be any bytes, so a byte order mark must not be removed.
      Encoding encoding = Encoding.of(content);
      if (encoding.markBytes() > 0 && !connection.json()) {
        console.say(
            "kv: %s begins with the byte order mark of %s, which is stored too. To query the value as JSON, save the file as UTF-8 without the mark"
                .formatted(in.name(), encoding.charset()));
      }
      return content;
    }
  }
}
