package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Looks up a CSV column or JSON member by name. Without an exact match, it takes the only name
/// that differs in case.
final class Names {
  private static final int SHOWN_MAX = 12;
  private static final int SHOWN_CHARS_MAX = 40;

  private Names() {}

  static @Nullable String find(Collection<String> names, String wanted) {
    if (names.contains(wanted)) {
      return wanted;
    }
    List<String> alike = names.stream().filter(wanted::equalsIgnoreCase).toList();
    return alike.size() == 1 ? alike.getFirst() : null;
  }

  static String require(Collection<String> names, String wanted, String option)
      throws MalformedException {
    if (find(names, wanted) instanceof String name) {
      return name;
    }
    throw new MalformedException(missing(names, wanted, option));
  }

  static String missing(Collection<String> names, String wanted, String option) {
    return "there is no %s for %s, only %s".formatted(quoted(wanted), option, list(names));
  }

  /// Returns the object with lower-case member names, or unchanged if two names would collide.
  static Json.Struct inLowerCase(Json.Struct object) {
    Json.Struct lower = Json.object();
    object.members().forEach((name, member) -> lower.with(name.toLowerCase(Locale.ROOT), member));
    return lower.members().size() == object.members().size() ? lower : object;
  }

  static String list(Collection<String> names) {
    String shown =
        names.stream().limit(SHOWN_MAX).map(Names::quoted).collect(Collectors.joining(", "));
    return names.isEmpty() ? "nothing" : names.size() > SHOWN_MAX ? shown + ", ..." : shown;
  }

  static String quoted(String text) {
    return '"'
        + (text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text)
        + '"';
  }
}
