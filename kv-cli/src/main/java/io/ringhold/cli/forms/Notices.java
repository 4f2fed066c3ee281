package io.ringhold.cli.forms;

import io.ringhold.tooling.console.Utf8;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects what `kv load` says about how it has read a file, once for each topic. Whatever would
/// lose or change data is no notice, but a refusal.
public final class Notices {
  private final Map<String, String> byTopic = new LinkedHashMap<>();
  private long leased;

  public void add(String notice) {
    add(notice, notice);
  }

  void add(String topic, String notice) {
    byTopic.computeIfAbsent(topic, _ -> Utf8.visible(Utf8.bytes(notice)));
  }

  void countLeased() {
    leased++;
  }

  public List<String> all() {
    return List.copyOf(byTopic.values());
  }

  /// Returns how many input records were skipped because they belonged to a lease or a lock.
  public long leased() {
    return leased;
  }
}
