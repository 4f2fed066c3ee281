package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.cli.Cli;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Asks today's `kv` what a release was asked, and compares the answers.
///
/// In a file of answers, `$ ` begins a command, `< ` a line of its input, `{` a line of its answer,
/// and `exit ` its exit code unless that is 0. The string `*` stands for any value.
///
/// @param directory is meant by `$DIR` in a command
/// @param environment tells `kv` where the cluster is
record Answers(Path directory, Map<String, String> environment) {
  private static final Json ANYTHING = new Json.Text("*");
  private static final Duration WATCH_MAX = Duration.ofSeconds(60);

  /// @throws AssertionError at the first answer that differs
  void check(Path file) throws IOException {
    check(file, _ -> true);
  }

  /// Asks only the commands that `isAsked` accepts.
  void check(Path file, Predicate<String> isAsked) throws IOException {
    for (String exchange : Files.readString(file).split("(?m)^(?=\\$ )", -1)) {
      String command = after("$ ", exchange).findFirst().orElseThrow();
      if (!isAsked.test(command)) {
        continue;
      }
      List<Json> then = inOrder(command, objects(exchange));
      Answer now = ask(command, String.join("\n", after("< ", exchange).toList()), then.size());
      String question = "kv %s (%s) %s".formatted(command, file, now.complaints());
      assertThat(now.exitCode())
          .as("the exit code of %s", question)
          .isEqualTo(after("exit ", exchange).mapToInt(Integer::parseInt).sum());
      assertThat(text(asFarAs(then, inOrder(command, now.lines()))))
          .as("the answer to %s", question)
          .containsExactlyElementsOf(text(then));
    }
  }

  void run(String command) {
    Answer answer = ask(command, "", 0);
    assertThat(answer.exitCode()).as("kv %s: %s", command, answer.complaints()).isZero();
  }

  boolean succeeds(String command) {
    return ask(command + " --timeout 2s", "", 0).exitCode() == 0;
  }

  /// Returns a member of the command's first line of JSON, or nothing if that has no such text.
  Optional<String> member(String command, String name) {
    return ask(command + " --json", "", 0).lines().stream()
        .limit(1)
        .flatMap(line ->
            line instanceof Json.Struct struct && struct.get(name) instanceof Json.Text(var text)
                ? Stream.of(text)
                : Stream.<String>empty())
        .findFirst();
  }

  private record Answer(int exitCode, List<Json> lines, String complaints) {}

  private Answer ask(String command, String input, int linesExpected) {
    boolean watches = command.startsWith("watch ");
    var out = watches ? new Head(linesExpected) : new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var console =
        new Console(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            out,
            new PrintStream(err, true, UTF_8),
            false,
            false,
            "kv",
            directory,
            environment);
    String[] words =
        Arrays.stream(command.split(" "))
            .map(word -> word.replace("$DIR", directory.toString()))
            .toArray(String[]::new);
    int exitCode = new Cli(console).run(words);
    var lines = new ArrayList<>(watches ? changes(out) : objects(out.toString(UTF_8)));
    objects(err.toString(UTF_8)).stream().filter(line -> has(line, "error")).forEach(lines::add);
    return new Answer(exitCode, lines, err.toString(UTF_8));
  }

  /// Ends a watch as `head` would: when it has printed enough, or too little for too long.
  private static final class Head extends ByteArrayOutputStream {
    private final long deadline = System.nanoTime() + WATCH_MAX.toNanos();
    private final int changes;

    Head(int changes) {
      this.changes = changes;
    }

    @Override
    public void flush() throws IOException {
      if (changes(this).size() >= changes || System.nanoTime() - deadline > 0) {
        throw new IOException("Broken pipe");
      }
    }
  }

  /// The changes of different keys have no order, nor have the siblings of one key.
  private static List<Json> inOrder(String command, List<Json> lines) {
    return switch (command.substring(0, command.indexOf(' '))) {
      case "watch" -> lines.stream().sorted(Comparator.comparing(Answers::key)).toList();
      case "export" ->
          lines.stream()
              .map(Answers::withoutExpiry)
              .sorted(Comparator.comparing(Json::toString))
              .toList();
      default -> lines;
    };
  }

  /// The exports of the releases have no such times. Their scans do.
  private static Json withoutExpiry(Json line) {
    var members = new LinkedHashMap<>(((Json.Struct) line).members());
    members.remove("expires_at_ms");
    return new Json.Struct(members);
  }

  private static List<Json> changes(ByteArrayOutputStream watched) {
    return objects(watched.toString(UTF_8)).stream().filter(line -> has(line, "key")).toList();
  }

  private static String key(Json change) {
    return change instanceof Json.Struct struct && struct.get("key") instanceof Json.Text(var key)
        ? key
        : "";
  }

  private static boolean has(Json line, String name) {
    return line instanceof Json.Struct struct && struct.get(name) != null;
  }

  /// Today's answer without the members that the release did not have, or that do not count.
  private static Json asFarAs(Json then, Json now) {
    if (then instanceof Json.Struct(var old) && now instanceof Json.Struct(var members)) {
      var kept = new LinkedHashMap<String, Json>();
      members.forEach((name, member) -> {
        if (old.get(name) instanceof Json before) {
          kept.put(name, name.endsWith("value") ? member : asFarAs(before, member));
        } else if (isData(name) && old.containsKey("key")) {
          kept.put(name, member);
        }
      });
      return new Json.Struct(kept);
    }
    if (then instanceof Json.Array(var old) && now instanceof Json.Array(var elements)) {
      return new Json.Array(asFarAs(old, elements));
    }
    return then.equals(ANYTHING) ? ANYTHING : now;
  }

  /// A key that had none of these must not get one.
  private static boolean isData(String member) {
    return List.of("value", "old_value", "old_value_unknown", "expires_at_ms").contains(member);
  }

  private static List<Json> asFarAs(List<Json> then, List<Json> now) {
    return IntStream.range(0, now.size())
        .mapToObj(i -> i < then.size() ? asFarAs(then.get(i), now.get(i)) : now.get(i))
        .toList();
  }

  private static List<String> text(List<Json> lines) {
    return lines.stream().map(Json::toString).toList();
  }

  private static Stream<String> after(String start, String text) {
    return text.lines()
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()));
  }

  private static List<Json> objects(String text) {
    return text.lines().filter(line -> line.startsWith("{")).map(Answers::parse).toList();
  }

  private static Json parse(String line) {
    try {
      return Json.parse(line);
    } catch (Json.SyntaxException e) {
      throw new AssertionError("this is not JSON: " + line, e);
    }
  }
}
