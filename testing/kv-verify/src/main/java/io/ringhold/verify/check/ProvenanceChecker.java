package io.ringhold.verify.check;

import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that every value read has one version, and was written to that key by a write that had
/// begun and was not refused.
final class ProvenanceChecker {
  private static final String NAME = "provenance";

  private record Origin(String key, Operation write) {}

  private final Map<String, Origin> origins = new HashMap<>();
  private final Map<String, Long> versions = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();

  private ProvenanceChecker() {}

  /// Traces each value read to its write. It throws if the history writes the same value twice.
  static ProvenanceChecker of(List<Operation> history) {
    var provenance = new ProvenanceChecker();
    history.forEach(provenance::noteWrites);
    history.forEach(provenance::checkReads);
    return provenance;
  }

  List<Violation> violations() {
    return violations;
  }

  /// Returns the version that a write gave to its first key, as its response or a later read shows,
  /// or 0 if that is unknown. The further keys of a batch have the following versions.
  long firstVersion(Operation write) {
    if (write.outcome() instanceof Outcome.Ok ok) {
      return ok.versions().getFirst();
    }
    List<? extends Action.Write> writes = VersionedWrite.writes(write.action());
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i) instanceof Action.Put put && versions.containsKey(put.value())) {
        return versions.get(put.value()) - i;
      }
    }
    return 0;
  }

  private void noteWrites(Operation operation) {
    List<? extends Action.Write> writes = VersionedWrite.writes(operation.action());
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i) instanceof Action.Put put) {
        Origin other = origins.put(put.value(), new Origin(put.key(), operation));
        if (other != null) {
          throw new IllegalArgumentException(
              "a history in which a value is written twice proves nothing: "
                  + other.write
                  + " and "
                  + operation);
        }
        if (operation.outcome() instanceof Outcome.Ok ok) {
          versions.put(put.value(), ok.versions().get(i));
        }
      }
    }
  }

  private void checkReads(Operation read) {
    if (read.outcome() instanceof Outcome.Ok ok) {
      ok.entries().stream()
          .filter(found -> !found.key().startsWith(Verb.PREFIX))
          .forEach(found -> check(found, read));
    }
  }

  private void check(Outcome.Found found, Operation read) {
    Origin origin = origins.get(found.value());
    if (origin == null || !origin.key.equals(found.key())) {
      violation(found, "the value was never written to this key", read);
      return;
    }
    if (!origin.write.mayHaveWritten()) {
      violation(found, "the write of the value was refused", origin.write, read);
    }
    if (read.endNanos() < origin.write.startNanos()) {
      violation(found, "the value was read before its write began", read, origin.write);
    }
    Long version = versions.putIfAbsent(found.value(), found.version());
    if (version != null && version != found.version()) {
      violation(found, "the value also has version " + version, origin.write, read);
    }
  }

  private void violation(Outcome.Found found, String message, Operation... evidence) {
    violations.add(
        new Violation(
            NAME,
            found.key(),
            "%s was read in version %d: %s".formatted(found.value(), found.version(), message),
            List.of(evidence)));
  }
}
