package io.ringhold.cli.shell;

import io.ringhold.tooling.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Translates the commands of Redis into those of `kv`, or names what to use instead.
final class RedisWords {
  private static final List<String> FORMS =
      List.of(
          "SET KEY VALUE [EX SECONDS | PX MS | KEEPTTL] [NX]",
          "SETNX KEY VALUE",
          "SETEX KEY SECONDS VALUE",
          "UNLINK KEY...",
          "MGET KEY...",
          "EXISTS KEY...",
          "KEYS PREFIX*",
          "DBSIZE",
          "TTL KEY",
          "PTTL KEY",
          "EXPIRE KEY SECONDS",
          "PEXPIRE KEY MS",
          "PERSIST KEY",
          "INCR KEY",
          "DECR KEY",
          "INCRBY KEY N",
          "DECRBY KEY N",
          "PING");
  private static final Map<String, String> OF_MANY_KEYS =
      Map.of("mget", "get", "exists", "count", "unlink", "del");
  static final String HELP = String.join("\n", FORMS);

  private RedisWords() {}

  static Stream<String> verbs() {
    return FORMS.stream().map(RedisWords::verbOf);
  }

  static Optional<String> form(String verb) {
    return FORMS.stream().filter(form -> verbOf(form).equals(verb)).findFirst();
  }

  private static String verbOf(String form) {
    return form.split(" ", 2)[0].toLowerCase(Locale.ROOT);
  }

  /// Translates a Redis command, which must have a [#form], into the arguments of a `kv` command.
  static List<String> translate(String verb, List<String> rest) {
    if (verb.equals("set") && rest.size() >= 2) {
      return set(rest);
    }
    if (OF_MANY_KEYS.get(verb) instanceof String ours && !rest.isEmpty()) {
      return Stream.concat(Stream.of(ours, "--"), rest.stream()).toList();
    }
    String key = rest.isEmpty() ? "" : rest.getFirst();
    return switch (verb + "/" + rest.size()) {
      case "setnx/2" -> set(List.of(key, rest.get(1), "NX"));
      case "setex/3" -> set(List.of(key, rest.get(2), "EX", rest.get(1)));
      case "keys/1" -> keys(key);
      case "dbsize/0" -> List.of("count");
      case "ttl/1", "pttl/1" -> List.of("ttl", "--", key);
      case "expire/2" -> List.of("ttl", "--", key, time(rest.get(1)) + "s");
      case "pexpire/2" -> List.of("ttl", "--", key, time(rest.get(1)) + "ms");
      case "persist/1" -> List.of("ttl", "--clear", "--", key);
      case "incr/1" -> List.of("increment", "--", key, "1");
      case "decr/1" -> List.of("increment", "--", key, "-1");
      case "incrby/2" -> List.of("increment", "--", key, rest.get(1));
      case "decrby/2" ->
          List.of("increment", "--", key, ("-" + rest.get(1)).replaceFirst("^--", ""));
      case "ping/0" -> List.of("status");
      default -> throw Failure.usage("nothing was run; write " + form(verb).orElseThrow());
    };
  }

  private static List<String> set(List<String> words) {
    var put = new ArrayList<>(List.of("put"));
    for (var options = words.listIterator(2); options.hasNext(); ) {
      String option = options.next();
      put.add(
          switch (option.toUpperCase(Locale.ROOT)) {
            case "KEEPTTL" -> "--keep-ttl";
            case "NX" -> "--if-absent";
            case "EX" -> "--ttl=" + time(options.hasNext() ? options.next() : "") + "s";
            case "PX" -> "--ttl=" + time(options.hasNext() ? options.next() : "") + "ms";
            default ->
                throw Failure.usage(
                    "nothing was run; after its value SET takes EX, PX, KEEPTTL and NX, but not '%s' (see: help put)"
                        .formatted(option));
          });
    }
    put.addAll(List.of("--", words.get(0), words.get(1)));
    return put;
  }

  private static List<String> keys(String pattern) {
    if (!pattern.matches("[^*?\\[\\\\]*\\*")) {
      throw Failure.usage(
          "KEYS takes only PREFIX*; for other patterns use SELECT key FROM ... WHERE key LIKE '%text%';");
    }
    return List.of("scan", "--keys-only", "--prefix", pattern.replace("*", ""));
  }

  private static String time(String word) {
    if (!word.matches("[1-9]\\d{0,12}")) {
      throw Failure.usage(
          "nothing was run; the time must be a whole number above 0, not '" + word + "'");
    }
    return word;
  }

  /// Returns what to use instead of a Redis command that has no exact translation.
  static Optional<String> advice(String verb) {
    return Optional.ofNullable(
        switch (verb) {
          case "mset", "msetnx" -> "use batch FILE, which applies all or nothing";
          case "multi", "exec" -> "use batch FILE, or txn FILE, which can also check and read keys";
          case "getset", "getdel", "append", "rename" ->
              "use get --json, and then put or del with --if-version";
          case "hset", "hmset", "hincrby", "hdel" ->
              "put a JSON object, and use UPDATE ... SET member = 1 WHERE key = 'a';";
          case "hget", "hmget", "hgetall" -> "use get, or SELECT member FROM ... WHERE key = 'a';";
          case "sadd", "srem", "smembers" ->
              "use add, remove and get in an AVAILABLE keyspace of sets, or one key for each element";
          case "lpush", "rpush", "lpop", "rpop", "lrange", "zadd", "zrange" ->
              "use one key for each element, and scan --prefix, which sorts them";
          case "publish", "subscribe", "psubscribe", "monitor" -> "use put and watch";
          case "flushdb", "flushall" -> "use del --all, or keyspace drop";
          case "save", "bgsave" -> "use export FILE, or kv backup create";
          case "auth" -> "start kv with --user and --password-file";
          default -> null;
        });
  }
}
