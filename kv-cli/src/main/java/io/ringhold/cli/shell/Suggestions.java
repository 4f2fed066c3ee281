package io.ringhold.cli.shell;

import io.ringhold.cli.options.Connection;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvException;
import io.ringhold.client.ScanRange;
import io.ringhold.tooling.console.Utf8;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.Highlighter;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Provides tab completion, syntax highlighting and hints in `kv shell`.
record Suggestions(CommandSpec root, Connection connection, Session session)
    implements Completer, Highlighter {
  private static final int KEYS_MAX = 200;
  private static final List<String> OWN_WORDS =
      List.of("use", "help", "quit", "\\watch", "select", "insert", "upsert", "update", "explain");
  private static final Pattern COLOURED =
      Pattern.compile(
          "(?i)('[^']*'?)|^\\s*\\S+|\\b(from|where|group by|having|order by|limit|into|values|set|and|or|not|in|like|between)\\b");

  /// Returns the shell's opening message, and fails if no node responds.
  String greeting() {
    try (var client = connection.open()) {
      return "Connected to a cluster of %d nodes. Tab completes; try help."
          .formatted(client.clusterMap().nodes().size());
    }
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    try {
      words(line).distinct().map(Candidate::new).forEach(candidates::add);
    } catch (KvException _) {
      // The user may not list them, or no node answers. The command itself will say so.
    }
  }

  private Stream<String> words(ParsedLine line) {
    List<String> before = line.words().subList(0, line.wordIndex());
    if (before.isEmpty()) {
      return Stream.of(
              root.subcommands().keySet(),
              Session.ALIASES.keySet(),
              OWN_WORDS,
              RedisWords.verbs().toList())
          .flatMap(Collection::stream)
          .filter(word -> !Session.OUTSIDE.contains(word) && !word.startsWith("-"));
    }
    CommandSpec command = command(before);
    if (line.word().startsWith("-")) {
      return command.optionsMap().keySet().stream();
    }
    return switch (before.getLast().toLowerCase(Locale.ROOT)) {
      case "use", "--keyspace", "from", "into", "update" -> keyspaces();
      case "get",
          "put",
          "del",
          "delete",
          "increment",
          "ttl",
          "--prefix",
          "--from",
          "--to",
          "--after" ->
          keys(line.word());
      default -> Input.isSql(line.line()) ? Stream.of() : command.subcommands().keySet().stream();
    };
  }

  private CommandSpec command(List<String> words) {
    CommandSpec command = root;
    for (String word : words) {
      CommandLine next = command.subcommands().get(Session.ALIASES.getOrDefault(word, word));
      command = next == null ? command : next.getCommandSpec();
    }
    return command;
  }

  private Stream<String> keyspaces() {
    try (var client = connection.open()) {
      return client.admin().cluster().known().keyspaces().stream().map(Keyspace::name);
    }
  }

  /// Returns keys for Tab completion: the first ones with the prefix, and also the very last one,
  /// so that Tab inserts only what all matching keys share.
  private Stream<String> keys(String prefix) {
    ScanRange range = ScanRange.prefix(Utf8.bytes(prefix));
    List<String> keys = new ArrayList<>();
    for (ScanRange part : List.of(range.limit(KEYS_MAX), range.reversed().limit(1))) {
      try (var client = connection.open();
          var scan = client.scanKeys(session.keyspace(), part)) {
        scan.forEachRemaining(entry -> keys.add(Utf8.visible(entry.key())));
      }
    }
    return keys.stream().filter(key -> !key.contains("\\x"));
  }

  @Override
  public AttributedString highlight(LineReader reader, String line) {
    reader.setTailTip(hint(line));
    var coloured = new AttributedStringBuilder();
    boolean isSql = Input.isSql(line);
    int end = 0;
    for (Matcher part = COLOURED.matcher(line);
        (end == 0 || isSql) && part.find();
        end = part.end()) {
      coloured
          .append(line.substring(end, part.start()))
          .append(
              part.group(),
              AttributedStyle.DEFAULT.foreground(
                  part.group(1) == null ? AttributedStyle.CYAN : AttributedStyle.GREEN));
    }
    return coloured.append(line.substring(end)).toAttributedString();
  }

  /// Returns placeholders, such as `KEY VALUE`, for what the line still lacks; "" within a word.
  private String hint(String line) {
    if (!line.endsWith(" ")) {
      return "";
    }
    List<String> words = List.of(line.strip().toLowerCase(Locale.ROOT).split("\\s+", -1));
    return switch (String.join(" ", words)) {
      case "select" -> "* FROM keyspace WHERE key LIKE 'prefix%';";
      case "insert", "upsert" -> "INTO keyspace VALUES ('key', 'value');";
      case "update" -> "keyspace SET member = 1 WHERE key = 'key';";
      case "use" -> "KEYSPACE";
      default -> {
        CommandSpec command = command(words);
        int typed = words.size() + 1 - command.qualifiedName().split(" ", -1).length;
        yield Input.isSql(line)
            ? ""
            : command.positionalParameters().stream()
                .skip(typed)
                .map(one -> one.paramLabel())
                .collect(Collectors.joining(" "));
      }
    };
  }
}
