package io.ringhold.verify.workload;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A group of clients that contend for one key, and move to a new one after some hundred steps,
/// because the cost of a linearizability check grows faster than the number of operations on a key.
///
/// They stay with one key as long as it lasts: else a single shard that does not answer would soon
/// hold up all clients, and the others would be tested no more.
final class ClientGroup {
  /// Fewer would seldom be in each other's way.
  static final int CLIENTS_MIN = 4;

  private static final int STEPS = 600;

  /// What the key with number n is used for: the n-th of these, and then all again.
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

  /// @param number of this one, from 0
  /// @param groups how many there are
  private ClientGroup(int number, int groups) {
    this.groups = groups;
    this.key = number;
    this.workload = WORKLOADS.get(key % WORKLOADS.size()).apply(key);
  }

  static List<ClientGroup> of(int clients) {
    int groups = Math.max(1, clients / CLIENTS_MIN);
    return IntStream.range(0, groups).mapToObj(number -> new ClientGroup(number, groups)).toList();
  }

  /// What the next step of one of the clients belongs to. With few groups, each comes to every
  /// workload in turn, since their keys are numbered together.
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
