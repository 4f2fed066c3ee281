package io.ringhold.verify.nemesis;

import java.util.Random;

/// One fault that the [Nemesis] can inject, with the code that causes it, waits and heals it.
///
/// @param weight how often it is drawn, compared with the others of its thread
record Fault(FaultKind kind, String name, int weight, Injection injection) {
  interface Injection {
    /// Injects the fault and heals it, also when interrupted. If it cannot run, it logs nothing.
    void run(Fault fault, Random random) throws Exception;
  }
}
