package io.ringhold.bench;

import java.util.LinkedHashSet;
import java.util.List;

/// One workload at one number of outstanding requests, from one kind of client.
///
/// @param goClients the Go clients that have at least one caller, or [#JAVA]
record Cell(Requests workload, int outstanding, int goClients) {
  /// The value of `goClients` that means that all callers share one Java client.
  static final int JAVA = 0;

  Cell {
    goClients = Math.min(goClients, outstanding);
  }

  static List<Cell> ofJava(List<? extends Requests> workloads, List<Integer> outstanding) {
    return all(workloads, outstanding, List.of(JAVA));
  }

  /// Returns each distinct combination of the lists, but no Go clients with a workload they lack.
  static List<Cell> all(
      List<? extends Requests> workloads, List<Integer> outstanding, List<Integer> goClients) {
    var cells = new LinkedHashSet<Cell>();
    for (int clients : goClients) {
      for (Requests workload : workloads) {
        if (clients == JAVA
            || (workload instanceof Workload plain && GoCallers.WORKLOADS.contains(plain))) {
          outstanding.forEach(atOnce -> cells.add(new Cell(workload, atOnce, clients)));
        }
      }
    }
    return List.copyOf(cells);
  }

  boolean isJava() {
    return goClients == JAVA;
  }

  String label() {
    return workload + (isJava() ? "" : " go" + goClients);
  }
}
