package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks that a JSON file with pages of a longer answer has that answer to its end.
final class Pages {
  /// The members with which etcd, Ringhold and other common APIs announce a further page.
  private static final Pattern ANNOUNCES_MORE =
      Pattern.compile("(?i)(has_?)?more|(next_?)?cursor|next(_?page)?(_?token)?");

  private static final List<String> UNSET = List.of("false", "null", "\"\"", "0", "\"0\"");

  private final LossOptions losses;

  /// The member with which the most recent page announced another one.
  private @Nullable String announcement;

  /// How many keys etcd has counted for the current answer, and how many of them have not come yet.
  private long counted;

  private long missing;
  private long entriesOfPage;

  Pages(LossOptions losses) {
    this.losses = losses;
  }

  void countEntry() {
    entriesOfPage++;
  }

  void endPage(Json.Struct envelope) throws MalformedException {
    long count = countOfEtcd(envelope);
    if (announcement == null) {
      counted = count;
      missing = count;
    } else if (missing > 0 && count != missing && count != counted) {
      refuseMissingKeys(); // This page belongs to another answer.
    }
    missing -= entriesOfPage;
    entriesOfPage = 0;
    announcement =
        envelope.members().entrySet().stream()
            .filter(member -> ANNOUNCES_MORE.matcher(member.getKey()).matches())
            .filter(member -> !UNSET.contains(member.getValue().toString()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(null);
    if (announcement == null && missing > 0) {
      refuseMissingKeys();
    }
  }

  void endFile() throws MalformedException {
    if (announcement != null) {
      losses.partial(
          "its last page has %s, so further pages are missing"
              .formatted(Names.quoted(announcement)));
    }
  }

  private void refuseMissingKeys() throws MalformedException {
    losses.partial(
        "etcd has counted %s keys, and %s of them are missing"
            .formatted(Units.count(counted), Units.count(missing)));
  }

  /// Returns the number of keys in the range that etcd was asked for, or 0 for another source.
  private static long countOfEtcd(Json.Struct envelope) {
    // The HTTP gateway of etcd writes numbers as strings.
    String count = String.valueOf(envelope.get("count")).replace("\"", "");
    return envelope.get("header") != null && count.matches("\\d{1,18}") ? Long.parseLong(count) : 0;
  }
}
