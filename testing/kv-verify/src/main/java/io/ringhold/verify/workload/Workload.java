package io.ringhold.verify.workload;

/// A pattern of requests on one key or a few related keys. A group of clients shares one instance.
interface Workload {
  /// Performs one or a few operations as the given client.
  void step(WorkloadClient client);
}
