package io.ringhold.verify.workload;

/// A pattern of requests on one key or a few related keys. A group of clients shares one instance.
interface Workload {
  /// One or a few operations of one client.
  void step(WorkloadClient client);
}
