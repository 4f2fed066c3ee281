package io.ringhold.bench;

import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/// Makes the requests of a closed loop. Its `toString` names its rows in the report.
interface Requests {
  /// Performs one operation, and throws if it fails. Many threads call this at once.
  void request(Store store, Records records, RandomGenerator random);

  /// Returns Ringhold's target throughput at this concurrency as a multiple of etcd's, if any.
  OptionalDouble timesEtcd(int outstanding);
}
