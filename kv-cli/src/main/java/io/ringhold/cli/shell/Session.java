package io.ringhold.cli.shell;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.ParseResult;

/// One session of `kv shell`: runs what is typed, and remembers the current keyspace.
final class Session {
  static final Map<String, String> ALIASES = Map.of("delete", "del", "stats", "status");
  static final Set<String> OUTSIDE = Set.of("shell", "local", "store", "backup", "lock");
  private static final Duration WATCH_PERIOD = Duration.ofSeconds(2);
  private static final String HELP =
      """
      put KEY VALUE, get KEY, delete KEY   one key; type JSON as it is: put a {"n": 1}
      scan [--prefix P] [--limit N]        many keys; count and delete take --prefix too
      increment KEY [N], ttl KEY [TIME]    adds to a number; reads or sets a time to live
      SELECT ... FROM default ... ;        SQL ends with a semicolon, and can have several lines
      use KEYSPACE                         the keyspace of all commands but SQL
      info, stats, health                  the cluster
      \\watch COMMAND                       repeats a command every 2 s, until Ctrl-C
      help COMMAND                         its options; the other commands of kv work here too
      help redis                           SET, KEYS, TTL and the other words of Redis that work
      quit                                 or Ctrl-D\
      """;

  private final Commands commands;
  private final Map<String, String> defaults;
  private final Consumer<String> checkKeyspace;
  private boolean hasQuit;

  Session(Commands commands, Map<String, String> defaults, Consumer<String> checkKeyspace) {
    this.checkKeyspace = checkKeyspace;
    this.commands = commands;
    this.defaults = new HashMap<>(defaults);
  }

  String keyspace() {
    return defaults.getOrDefault("--keyspace", "default");
  }

  boolean hasQuit() {
    return hasQuit;
  }

  int run(String input, Console console) {
    String line = input.strip();
    if (!Input.isSql(line) && line.contains("\n")) {
      console.say("kv: nothing was run; paste one command at a time, or use: kv < script");
      return ExitCode.USAGE;
    }
    if (line.isEmpty() || line.startsWith("#") || line.startsWith("--")) {
      return ExitCode.OK;
    }
    try {
      if (line.startsWith("\\watch ")) {
        return watch(line.substring(line.indexOf(' ')), console);
      }
      List<String> words =
          Input.isSql(line) ? List.of("sql", line) : words(withoutEnd(line, console));
      if (words.getFirst().equals("del")) {
        commands.parse(words).ifPresent(parsed -> requireOnlyKeys(line, parsed.subcommand()));
      }
      return dispatch(words, console);
    } catch (Failure e) {
      console.say("kv: " + e.getMessage());
      return e.exitCode();
    } finally {
      console.flush();
    }
  }

  /// Refuses a `del` of several keys if one looks like a comment, an option or a second command.
  private static void requireOnlyKeys(String line, ParseResult delete) {
    List<String> keys = delete.matchedPositionalValue(0, List.of());
    List<String> typed = List.of(line.split("\\s+"));
    boolean isDoubtful =
        typed.lastIndexOf("--") > 1
            || keys.stream()
                .filter(typed::contains)
                .anyMatch(key -> key.matches("(#|--|//).*|.*;.*"));
    if (keys.size() > 1 && isDoubtful) {
      throw Failure.usage(
          "nothing was deleted; a key looks like a comment, an option or a second command. Quote it if it is a key. Put comments and commands on separate lines, and use del for options");
    }
  }

  /// Returns the line without a final semicolon, which people type out of SQL habit. If the command
  /// is valid with it, it stays, with a warning, unless it stands alone after a list of keys.
  private String withoutEnd(String line, Console console) {
    if (!line.endsWith(";") || line.equals(";")) {
      return line;
    }
    try {
      if (commands.parse(words(line)).isPresent() && !endsAListOfKeys(words(line))) {
        if (!defaults.containsKey("--json") && !words(line).contains("--json")) {
          console.say(
              "kv: the ; was kept as part of the last word. Only SQL needs one. Quote the word to hide this warning");
        }
        return line;
      }
    } catch (Failure _) {
      // If the semicolon is not the cause, the same failure comes without it.
    }
    return line.substring(0, line.length() - 1);
  }

  /// Whether the last word is a lone `;` after the keys of `get`, `del` or `count`, and so no key.
  private static boolean endsAListOfKeys(List<String> words) {
    return words.getLast().equals(";")
        && switch (words.getFirst()) {
          case "get", "del" -> words.size() > 2;
          case "count" -> true;
          default -> false;
        };
  }

  /// Converts a line to `kv` arguments. The commands of `kv` take precedence over those of Redis.
  private List<String> words(String line) {
    String first = line.split("\\s", 2)[0].toLowerCase(Locale.ROOT);
    if (!isCommand(first)) {
      if (RedisWords.form(first).isPresent()) {
        List<String> words =
            Input.words(
                line,
                first.startsWith("set") ? Input.Escapes.AFTER_THE_KEY : Input.Escapes.IF_NEEDED);
        return RedisWords.translate(first, words.subList(1, words.size()));
      }
      RedisWords.advice(first)
          .ifPresent(advice -> {
            throw Failure.usage("there is no command '%s'; %s".formatted(first, advice));
          });
    }
    if (line.matches("(?i)scan\\s+\\d.*")) {
      throw Failure.usage("scan needs no cursor; use scan --prefix P --keys-only --limit N");
    }
    List<String> words = new ArrayList<>(Input.words(line, Input.Escapes.IF_NEEDED));
    words.set(0, verb(words.getFirst()));
    return words;
  }

  private boolean isCommand(String verb) {
    return commands.describe().subcommands().containsKey(verb);
  }

  private static String verb(String word) {
    String lower = word.toLowerCase(Locale.ROOT);
    return ALIASES.getOrDefault(lower, lower);
  }

  private int dispatch(List<String> words, Console console) {
    String verb = words.getFirst();
    List<String> rest = words.subList(1, words.size());
    if (OUTSIDE.contains(verb)) {
      throw Failure.usage("run kv %s outside of the shell".formatted(verb));
    }
    switch (verb) {
      case "quit", "exit", "\\q" -> hasQuit = true;
      case "use" -> {
        if (rest.size() != 1) {
          throw Failure.usage("use takes the name of one keyspace");
        }
        checkKeyspace.accept(rest.getFirst());
        defaults.put("--keyspace", rest.getFirst());
      }
      case "help" -> {
        String topic = rest.isEmpty() ? "" : verb(rest.getFirst());
        if (isCommand(topic)) {
          return command(topic, List.of("--help"), console);
        }
        console.line(topic.equals("redis") ? RedisWords.HELP : RedisWords.form(topic).orElse(HELP));
      }
      default -> {
        // Behind an option, a command that belongs outside could slip through.
        if (verb.startsWith("-") && !verb.equals("-h")) {
          throw Failure.usage("in the shell, options come after the command");
        }
        return command(verb, rest, console);
      }
    }
    return ExitCode.OK;
  }

  private int command(String verb, List<String> rest, Console console) {
    var words = new ArrayList<>(List.of(verb));
    // Into a pipe, get writes the bare value. Here the next answer follows it.
    if (verb.equals("get") && !rest.contains("--newline")) {
      words.add("--newline");
    }
    words.addAll(rest);
    return commands.run(console, defaults, words);
  }

  private int watch(String input, Console console) {
    try {
      while (!hasQuit) {
        console.line("-- " + Instant.now().truncatedTo(ChronoUnit.SECONDS));
        if (run(input, console) == ExitCode.USAGE) {
          return ExitCode.USAGE;
        }
        Thread.sleep(WATCH_PERIOD);
      }
    } catch (InterruptedException _) {
      // Ctrl-C is the way to end it.
    }
    return ExitCode.OK;
  }
}
