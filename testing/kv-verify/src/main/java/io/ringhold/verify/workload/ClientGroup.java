package io.ringhold.verify.workload;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A group of clients that contend for one key, and move to a new one after some hundred steps,
/// because the cost of a linearizability check grows faster than the number of operations on a key.
///
/// The clients stay with their key until then. Otherwise one unresponsive shard would soon hold up
/// all clients, and the other shards would go untested.
final class ClientGroup {
  /// The smallest group. Fewer clients would seldom contend.
  static final int CLIENTS_MIN = 4;

  private static final int STEPS = 600;

  /// The workloads that successive keys are used for, in rotation.
  private static final List<IntFunction<Workload>> WORKLOADS =
      List.of(
          RegisterWorkload::new,
          LargeSetWorkload::new,
          CounterWorkload::new,
          BankWorkload::new,
          RegisterWorkload::new,
          RetryWorkload::new,
          TtlWorkload::new,
          BatchWorkload::new);

  private final int groups;
  private int key;
  private Workload workload;
  private int stepsLeft = STEPS;

  private ClientGroup(int number, int groups) {
    this.groups = groups;
    this.key = number;
    this.workload = WORKLOADS.get(key % WORKLOADS.size()).apply(key);
  }

  static List<ClientGroup> of(int clients) {
    int groups = Math.max(1, clients / CLIENTS_MIN);
    return IntStream.range(0, groups).mapToObj(number -> new ClientGroup(number, groups)).toList();
  }

  /// Returns the workload for a client's next step, and moves the group to a new key every 600
  /// steps. The key's number selects the workload, and no two groups use the same number.
  synchronized Workload next() {
    if (stepsLeft == 0) {
      key += groups;
      workload = WORKLOADS.get(key % WORKLOADS.size()).apply(key);
      stepsLeft = STEPS;
    }
    stepsLeft--;
    return workload;
  }
}
