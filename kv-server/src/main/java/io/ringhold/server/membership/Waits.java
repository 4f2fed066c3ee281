package io.ringhold.server.membership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// What each piece of work waits for. A reason is logged when it is new to that work: one that only
/// counts on, or that takes turns with another, would fill the log four times a second.
final class Waits {
  /// Not the end of a name such as node-3.
  private static final Pattern NUMBER = Pattern.compile("(?<![\\w-])\\d+");

  private final Consumer<String> log;
  private final Map<String, String> reasons = new HashMap<>();
  private final Map<String, Set<String>> logged = new HashMap<>();

  Waits(Consumer<String> log) {
    this.log = log;
  }

  synchronized void note(String work, String reason) {
    reasons.put(work, reason);
    if (logged
        .computeIfAbsent(work, _ -> new HashSet<>())
        .add(NUMBER.matcher(reason).replaceAll(""))) {
      log.accept(work + " waits: " + reason);
    }
  }

  /// Empty when none is known.
  synchronized String reason(String work) {
    return reasons.getOrDefault(work, "");
  }

  synchronized void keepOnly(Set<String> works) {
    reasons.keySet().retainAll(works);
    logged.keySet().retainAll(works);
  }
}
