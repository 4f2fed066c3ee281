package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AccountsTest {
  /// Somebody else adds 10 to all accounts before the first booking.
  private static final class Contended implements Store {
    final List<Accounts.Booking> booked = new ArrayList<>();
    long version = 1;

    @Override
    public Accounts.Balance balance(byte[] account) {
      return new Accounts.Balance(10 * version, version);
    }

    @Override
    public boolean book(List<Accounts.Booking> bookings) {
      version = 2;
      return bookings.stream().allMatch(one -> one.ifVersion() == version)
          && booked.addAll(bookings);
    }

    @Override
    public void put(byte[] key, byte[] value) {}

    @Override
    public void get(byte[] key) {}

    @Override
    public void scan(byte[] from, int entries) {}

    @Override
    public void close() {}
  }

  @Test
  void aTransferReadsAgainAfterAConflictAndMovesOne() {
    var store = new Contended();

    Accounts.transfer(store, new SplittableRandom(1));

    assertThat(store.booked)
        .extracting(one -> new String(one.value(), US_ASCII))
        .containsExactly("19", "21");
    assertThat(store.booked.getFirst().key()).isNotEqualTo(store.booked.getLast().key());
  }
}
