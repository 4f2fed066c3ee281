package io.ringhold.bench.storage;

/// A storage engine under benchmark, with its write-ahead log turned on. Thread-safe.
interface Logged extends AutoCloseable {
  String name();

  /// Writes a record through the write-ahead log. With `sync` it is on disk when this returns.
  void put(byte[] key, byte[] value, boolean sync);

  @Override
  void close();
}
