package io.ringhold.backup;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// Thrown if objects of a repository are missing, or are not what a backup should have stored.
final class DamageException extends BackupException {
  private static final long serialVersionUID = 1L;

  final transient Map<String, Findings.Kind> objects;

  DamageException(String message, Map<String, Findings.Kind> objects) {
    super(message);
    this.objects = Map.copyOf(objects);
  }

  /// @param problem such as `missing`
  static DamageException of(Bucket bucket, String name, String problem) {
    return new DamageException(
        "the object %s in %s is %s, so what depends on it cannot be restored. Choose another backup with --backup. If the cluster still runs, make a new one: kv backup create"
            .formatted(name, bucket, problem),
        Map.of(name, Findings.Kind.DAMAGED));
  }

  /// Throws one exception with the objects of all of these, if there are any.
  static void throwAll(Collection<DamageException> found) {
    if (found.isEmpty()) {
      return;
    }
    Map<String, Findings.Kind> all = new HashMap<>();
    found.forEach(one -> all.putAll(one.objects));
    DamageException first = found.iterator().next();
    int more = all.size() - first.objects.size();
    throw new DamageException(
        first.getMessage()
            + (more == 0
                ? ""
                : ". Further objects that cannot be used: %d; see: kv backup list".formatted(more)),
        all);
  }
}
