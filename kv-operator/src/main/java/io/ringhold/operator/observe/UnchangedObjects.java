package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// What need not be applied again. A webhook, or an API server of another version, may make
/// something else of an object than was sent, each time again: it is as it should be then, whatever
/// a comparison says. Forgetting this costs one more step.
public final class UnchangedObjects {
  private record Answer(String version, HasMetadata wanted) {}

  private final Map<String, Answer> byUid = new ConcurrentHashMap<>();

  /// @param there what the API server answered, and would leave as it is
  public void add(HasMetadata wanted, HasMetadata there) {
    byUid.put(
        there.getMetadata().getUid(), new Answer(there.getMetadata().getResourceVersion(), wanted));
  }

  /// What was wanted of these objects when they became what they still are.
  public List<HasMetadata> of(List<HasMetadata> objects) {
    return objects.stream()
        .flatMap(there ->
            Optional.ofNullable(byUid.get(there.getMetadata().getUid())).stream()
                .filter(a -> a.version().equals(there.getMetadata().getResourceVersion()))
                .map(Answer::wanted))
        .toList();
  }
}
