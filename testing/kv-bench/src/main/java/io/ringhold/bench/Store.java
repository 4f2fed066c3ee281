package io.ringhold.bench;

import java.util.List;

/// A key-value store under load. Calls block, come from many threads, and throw when they fail.
interface Store extends AutoCloseable {
  void put(byte[] key, byte[] value);

  /// Reads a key that exists, with the store's strongest guarantee.
  void get(byte[] key);

  /// Reads this many entries in key order with the store's strongest guarantee.
  void scan(byte[] from, int entries);

  default void increment(byte[] key) {
    throw new UnsupportedOperationException("INCREMENT measures only a STRONG keyspace over gRPC");
  }

  /// Moves one unit of money between two accounts atomically, and retries after a conflict.
  default void transfer(byte[] from, byte[] to) {
    Accounts.transferByVersions(this, from, to);
  }

  /// Reads an account's balance and version with the store's strongest guarantee.
  default Accounts.Balance balance(byte[] account) {
    throw noTransfers();
  }

  /// Writes all new balances atomically, or none and returns false if a version has changed.
  default boolean book(List<Accounts.Booking> bookings) {
    throw noTransfers();
  }

  private static UnsupportedOperationException noTransfers() {
    return new UnsupportedOperationException(
        "TRANSFER measures only a STRONG keyspace over gRPC, and etcd");
  }

  @Override
  void close();
}
