package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A history for people to write and read, one operation a line. Times are milliseconds:
///
/// ```
/// 1-2 put k a -> 1                      the version that it took
/// 3-4 put k b if 1 for 5000 -> unknown  under a condition (a version, or absent), with a time to live
/// 3-4 put k c if absent -> refused 1    the version that was in the way, 0 for none
/// 3-4 put k d -> refused                surely not applied, and nobody has looked at the key
/// 5-6 batch k e if 1, l f -> 2 3        refused 1 1: its second condition, version 1
/// 5-6 delete k -> 4
/// 7-8 get k -> b:2                      or nothing
/// 7-8 get k stale -> nothing @0:1       within 100: no older than that; since 0:1: no older than this receipt
/// 7-8 scan k -> k=b:2 l=c:3 | m=d:4     pages; behind the entries of each what was read for it, such as @0:4 @1:9
/// 7-8 filler 1000 -> 5 1004
/// 7-8 increment 1/ a 5 -> 12            a verb with its folder, keys and number, and its answer
/// ```
///
/// Behind an answer stands its receipt, `@shard:index`. Without one it comes from shard 0: a write
/// stands at the position of its last version, a read at the last position in the lines above. Each
/// line has a client of its own, unless it names one, as in `1-2 #7 put k a -> 1`, or one of its
/// requests, as in `1-2 #7/1 put k a -> 1`, which can be sent again. `_` in a value is a space.
final class TextHistory {
  private static final Pattern LINE =
      Pattern.compile("(\\d+)-(\\d+) (?:#((\\d+)(?:/\\d+)?) )?(\\w+) (.*?) *->(.*)");
  private static final Pattern RECEIPT = Pattern.compile(" @(\\d+):(\\d+)");
  private static final int FIRST_CLIENT = 100;

  private final List<Operation> operations = new ArrayList<>();
  private final Map<Integer, Long> newest = new HashMap<>();

  private TextHistory() {}

  static List<Operation> of(List<String> lines) {
    var history = new TextHistory();
    lines.forEach(history::add);
    return history.operations;
  }

  private void add(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw new IllegalArgumentException("no operation: " + line);
    }
    String client = parts.group(3);
    Action action = action(parts.group(5), parts.group(6));
    operations.add(
        new Operation(
            client == null ? FIRST_CLIENT + operations.size() : Integer.parseInt(parts.group(4)),
            client != null && client.contains("/") ? client : null,
            action,
            TimeUnit.MILLISECONDS.toNanos(Long.parseLong(parts.group(1))),
            TimeUnit.MILLISECONDS.toNanos(Long.parseLong(parts.group(2))),
            outcome(action, parts.group(7))));
  }

  private static Action action(String word, String rest) {
    String[] words = rest.split(" ");
    return switch (word) {
      case "put" -> put(rest);
      case "delete" -> new Action.Delete(words[0], condition(rest));
      case "get" -> new Action.Get(words[0], level(words));
      case "batch" ->
          new Action.Batch(Arrays.stream(rest.split(", ")).map(TextHistory::put).toList());
      case "scan" -> new Action.Scan(words[0], rest.endsWith(" reverse"));
      case "filler" -> new Action.Filler(Integer.parseInt(rest));
      default ->
          new Verb(
              Verb.Name.valueOf(word.toUpperCase(Locale.ROOT)),
              Verb.PREFIX + words[0],
              List.of(words[1].split(",")),
              words.length > 2 ? Long.parseLong(words[2]) : 0);
    };
  }

  private static Action.Put put(String text) {
    String[] words = text.split(" ", -1);
    long ttlMs = text.contains(" for ") ? Long.parseLong(words[words.length - 1]) : 0;
    return new Action.Put(words[0], value(words[1]), condition(text), ttlMs);
  }

  private static Condition condition(String text) {
    Matcher condition = Pattern.compile(" if (\\w+)").matcher(text);
    if (!condition.find()) {
      return Condition.NONE;
    }
    return condition.group(1).equals("absent")
        ? Condition.IF_ABSENT
        : Condition.ifVersion(Long.parseLong(condition.group(1)));
  }

  private static ReadLevel level(String[] words) {
    return switch (words.length == 1 ? "" : words[1]) {
      case "" -> ReadLevel.LINEARIZABLE;
      case "stale" -> ReadLevel.STALE;
      case "within" -> ReadLevel.bounded(Duration.ofMillis(Long.parseLong(words[2])));
      case "since" -> ReadLevel.session(receipts(" @" + words[2]).getFirst());
      default -> throw new IllegalArgumentException("no level: " + words[1]);
    };
  }

  private Outcome outcome(Action action, String text) {
    String[] words = RECEIPT.matcher(text).replaceAll("").strip().split(" ");
    if (words[0].equals("unknown")) {
      return new Outcome.Unknown("DEADLINE");
    }
    if (words[0].equals("refused")) {
      return switch (words.length) {
        case 1 -> new Outcome.Failed("NOT_LEADER", Outcome.Failed.SAYS_NOTHING);
        case 2 -> new Outcome.Failed("CONDITION_FAILED", Long.parseLong(words[1]));
        default ->
            new Outcome.Failed(
                "CONDITION_FAILED", Integer.parseInt(words[1]), Long.parseLong(words[2]));
      };
    }
    if (action instanceof Verb verb) {
      return verb.answered(text.strip());
    }
    if (action instanceof Action.Scan) {
      return scanned(text);
    }
    if (action instanceof Action.Get(var key, var _)) {
      return new Outcome.Ok(
          receipt(text, newest.getOrDefault(0, 0L)),
          List.of(),
          words[0].equals("nothing") ? List.of() : List.of(found(key + "=" + words[0])));
    }
    List<Long> versions = Arrays.stream(words).map(Long::valueOf).toList();
    return new Outcome.Ok(receipt(text, versions.getLast()), versions, List.of());
  }

  private Outcome scanned(String text) {
    List<Outcome.Found> entries = new ArrayList<>();
    List<Outcome.Page> pages = new ArrayList<>();
    for (String page : text.split("\\|", -1)) {
      List<Outcome.Found> found =
          Arrays.stream(page.split(" "))
              .filter(word -> word.contains("="))
              .map(TextHistory::found)
              .toList();
      List<Receipt> receipts = receipts(page);
      entries.addAll(found);
      pages.add(
          new Outcome.Page(
              found.size(),
              receipts.isEmpty() && pages.isEmpty()
                  ? List.of(receipt("", newest.getOrDefault(0, 0L)))
                  : receipts));
    }
    return new Outcome.Ok(null, List.of(), entries, pages);
  }

  private static Outcome.Found found(String text) {
    String[] parts = text.split("[=:]", -1);
    return new Outcome.Found(parts[0], value(parts[1]), Long.parseLong(parts[2]));
  }

  private static String value(String word) {
    return word.replace('_', ' ');
  }

  private Receipt receipt(String text, long index) {
    List<Receipt> named = receipts(text);
    Receipt receipt = named.isEmpty() ? new Receipt(0, 1, index) : named.getFirst();
    newest.merge(receipt.shard(), receipt.index(), Math::max);
    return receipt;
  }

  private static List<Receipt> receipts(String text) {
    return RECEIPT
        .matcher(text)
        .results()
        .map(at -> new Receipt(Integer.parseInt(at.group(1)), 1, Long.parseLong(at.group(2))))
        .toList();
  }
}
