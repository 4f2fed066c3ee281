package io.ringhold.verify.check;

import io.ringhold.verify.history.Operation;
import java.util.List;

/// A broken guarantee that a checker of `kv verify` has found, with its evidence.
///
/// @param checker the name of the checker that found it
/// @param subject the key, prefix, shard or request that it is about
/// @param evidence the operations that contradict each other, or those around the contradiction
public record Violation(String checker, String subject, String message, List<Operation> evidence) {
  public Violation {
    evidence = List.copyOf(evidence);
  }
}
