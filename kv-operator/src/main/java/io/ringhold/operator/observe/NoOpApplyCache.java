package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers desired objects that need no further server-side apply. A webhook or another API
/// server version may alter an object on every apply, so a comparison would always find a
/// difference. Losing this cache costs one more apply.
public final class NoOpApplyCache {
  private record Answer(String version, HasMetadata wanted) {}

  private final Map<String, Answer> byUid = new ConcurrentHashMap<>();

  /// Records that applying `wanted` does not change this version of the live object `there`.
  public void add(HasMetadata wanted, HasMetadata there) {
    byUid.put(
        there.getMetadata().getUid(), new Answer(there.getMetadata().getResourceVersion(), wanted));
  }

  /// Returns the desired objects recorded by [#add] for the current versions of these live objects.
  public List<HasMetadata> of(List<HasMetadata> objects) {
    return objects.stream()
        .flatMap(there ->
            Optional.ofNullable(byUid.get(there.getMetadata().getUid())).stream()
                .filter(a -> a.version().equals(there.getMetadata().getResourceVersion()))
                .map(Answer::wanted))
        .toList();
  }
}
