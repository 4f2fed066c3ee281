package io.ringhold.verify.nemesis;

import java.util.Random;

/// One fault that the [Nemesis] can inject, with the code that causes it, waits and heals it.
///
/// @param weight how often it is drawn, compared with the others of its thread
record Fault(FaultKind kind, String name, int weight, Injection injection) {
  interface Injection {
    /// Injects the fault and heals it, even if interrupted. If the fault is not possible now, it
    /// returns without an entry in the [FaultLog].
    void run(Fault fault, Random random) throws Exception;
  }
}
