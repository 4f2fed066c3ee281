package io.ringhold.bench;

/// The records of a cluster of the part `large`: scattered keys with random values.
///
/// @param nodes the size of the cluster, in which each node holds all records
/// @param counterEvery a counter stands beside one in so many records; 0 means none
record Dataset(int nodes, int records, int valueBytes, int counterEvery) {
  int recordBytes() {
    return Records.KEY_BYTES + valueBytes;
  }

  long bytes() {
    return (long) records * recordBytes();
  }

  /// Returns the data set that has only the first `count` of these records.
  Dataset first(int count) {
    return new Dataset(nodes, count, valueBytes, counterEvery);
  }

  /// Returns a name for a directory that differs between any two data sets.
  String name() {
    return "nodes%d-records%d-value%d-counters%d"
        .formatted(nodes, records, valueBytes, counterEvery);
  }
}
