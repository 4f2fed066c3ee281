package io.ringhold.bench;

import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/// Makes the requests of a closed loop. Its `toString` names its rows in the report.
interface Requests {
  /// Performs one operation, and throws if it fails. Many threads call this at once.
  void request(Store store, Records records, RandomGenerator random);

  /// Returns our goal as a multiple of etcd's throughput, if there is one.
  OptionalDouble timesEtcd(int outstanding);
}
