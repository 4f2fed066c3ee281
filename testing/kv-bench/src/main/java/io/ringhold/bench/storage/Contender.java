package io.ringhold.bench.storage;

/// A storage engine under benchmark. Only [#get] may be called by several threads at once.
interface Contender extends AutoCloseable {
  String name();

  /// Writes the records numbered `from` to `to` (exclusive), without a write-ahead log.
  void apply(Data data, int from, int to);

  /// Flushes the memtables, and waits for the pending compactions.
  void settle();

  /// Copies a key's value into a buffer. Returns the value's length, or -1 if the key is absent.
  int get(byte[] key);

  /// Reads up to `rows` records from a key on, and returns the size of their keys and values.
  long seek(byte[] from, int rows);

  /// Reads all records in key order or in reverse, and returns the size of their keys and values.
  long scan(boolean reverse);

  long diskBytes();

  /// Returns the bytes that flushes and compactions have written since the engine was opened.
  long bytesWritten();

  @Override
  void close();
}
