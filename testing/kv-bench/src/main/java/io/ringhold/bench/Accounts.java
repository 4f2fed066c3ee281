package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/// The accounts of [Workload#TRANSFER]. Their keys come before those of the records, so that no
/// scan meets them.
final class Accounts {
  static final int COUNT = 10_000;
  static final long OPENING_BALANCE = 1_000_000;

  private Accounts() {}

  /// @param version the account's version in the store that was read
  record Balance(long amount, long version) {
    static Balance of(byte[] value, long version) {
      return new Balance(Long.parseLong(new String(value, US_ASCII)), version);
    }
  }

  /// A new balance, on the condition that the account still has the version.
  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  record Booking(byte[] key, long ifVersion, byte[] value) {}

  static byte[] key(int number) {
    return String.format(Locale.ROOT, "account/%05d", number).getBytes(US_ASCII);
  }

  static byte[] value(long amount) {
    return Long.toString(amount).getBytes(US_ASCII);
  }

  /// Moves one unit of money between two random accounts, and returns when that is committed.
  static void transfer(Store store, RandomGenerator random) {
    int number = random.nextInt(COUNT);
    byte[] from = key(number);
    byte[] to = key((number + random.nextInt(1, COUNT)) % COUNT);
    store.transfer(from, to);
  }

  static void transferByVersions(Store store, byte[] from, byte[] to) {
    while (!store.book(List.of(adding(-1, from, store), adding(1, to, store)))) {}
  }

  private static Booking adding(long amount, byte[] key, Store store) {
    Balance old = store.balance(key);
    return new Booking(key, old.version(), value(old.amount() + amount));
  }
}
