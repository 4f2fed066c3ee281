package io.ringhold.server.membership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Records why each move, split or drain is waiting. Each reason is logged once, ignoring its
/// numbers: reasons that count up or alternate would otherwise be logged four times a second.
final class WaitReasonLog {
  /// Matches a number, but not the end of a name such as node-3.
  private static final Pattern NUMBER = Pattern.compile("(?<![\\w-])\\d+");

  private final Consumer<String> log;
  private final Map<String, String> reasons = new HashMap<>();
  private final Map<String, Set<String>> logged = new HashMap<>();

  WaitReasonLog(Consumer<String> log) {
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

  synchronized String reason(String work) {
    return reasons.getOrDefault(work, "");
  }

  synchronized void keepOnly(Set<String> works) {
    reasons.keySet().retainAll(works);
    logged.keySet().retainAll(works);
  }
}
