package io.ringhold.server.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.edge.admin.KeyCountCache.LargeParts;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyCountCacheTest implements Time, KeyCountCache.Source {
  private static final Duration PER_PAGE = Duration.ofMillis(100);

  private long nanos;
  private long version;
  private long expiresAtMs = Versioned.NEVER;
  private int pages = 3;
  private int pagesRead;
  private int unreadablePage = -1;
  private boolean cheap = true;
  private int blocksReadable = Integer.MAX_VALUE;
  private final List<Integer> sampled = new ArrayList<>();
  private KeyCountCache census = cache(LargeParts.ESTIMATED);

  private KeyCountCache cache(LargeParts largeParts) {
    return new KeyCountCache(
        largeParts, this, new CountPacer(this), () -> nanos / 1_000_000, Runnable::run);
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public void pass(Duration time) {
    nanos += time.toNanos();
  }

  @Override
  public KeyCountCache.Part part() {
    return new KeyCountCache.Part(1, 0, Arc.ALL);
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public boolean isExact() {
    return true;
  }

  /// Each page has one key.
  @Override
  public Optional<KeyCountCache.Page> page(Bytes from, long nowMs) {
    pagesRead++;
    pass(PER_PAGE);
    Bytes next = from.length() + 1 < pages ? from.next() : null;
    return from.length() == unreadablePage
        ? Optional.empty()
        : Optional.of(new KeyCountCache.Page(new KeyspaceSize(10, 1), expiresAtMs, next));
  }

  @Override
  public boolean isCheap(long nowMs) {
    return cheap;
  }

  /// It finds one key for each block.
  @Override
  public Optional<KeyCountCache.Page> estimate(int blocks, long nowMs) {
    sampled.add(blocks);
    return blocks > blocksReadable
        ? Optional.empty()
        : Optional.of(new KeyCountCache.Page(new KeyspaceSize(0, blocks), expiresAtMs, null));
  }

  private String ask() throws InterruptedException {
    var amount = census.of(List.of(this)).getFirst().getAmount();
    return amount.getAccuracy() + " " + amount.getKeys();
  }

  @Test
  void onlyWhatHasChangedIsReadAgain() throws InterruptedException {
    assertThat(List.of(ask(), ask())).containsOnly("EXACT 3");
    assertThat(pagesRead).isEqualTo(3);
    version++;
    pages++;
    assertThat(ask()).isEqualTo("EXACT 4");
  }

  @Test
  void aLargePartIsEstimatedOncePerChangeAndNeverScannedOrCalledExact()
      throws InterruptedException {
    cheap = false;
    assertThat(List.of(ask(), ask())).containsOnly("ESTIMATE 256");
    version++;
    assertThat(ask()).isEqualTo("ESTIMATE 256");
    assertThat(sampled).containsExactly(16, 256, 256);
    assertThat(pagesRead).isZero();
    cheap = true;
    assertThat(ask()).isEqualTo("EXACT 3");
  }

  @Test
  void aRoughEstimateStandsUntilThereIsAFineOne() throws InterruptedException {
    cheap = false;
    blocksReadable = KeyCountCache.ROUGH_BLOCKS;
    assertThat(ask()).isEqualTo("ESTIMATE 16");
    blocksReadable = KeyCountCache.FINE_BLOCKS;
    assertThat(ask()).isEqualTo("ESTIMATE 256");
  }

  @Test
  void theCountsForQuotasAreNeverEstimated() throws InterruptedException {
    census = cache(LargeParts.SCANNED);
    cheap = false;
    assertThat(ask()).isEqualTo("EXACT 3");
    assertThat(sampled).isEmpty();
  }

  @Test
  void anExpiryIsAChange() throws InterruptedException {
    expiresAtMs = 5_000;
    assertThat(ask()).isEqualTo("EXACT 3");
    pass(Duration.ofSeconds(5));
    expiresAtMs = Versioned.NEVER;
    pages--;
    assertThat(ask()).isEqualTo("EXACT 2");
  }

  @Test
  void aCountThatHasNotEndedIsPartialOrLeavesTheLastOneAsAnEstimate() throws InterruptedException {
    unreadablePage = 2;
    assertThat(ask()).isEqualTo("PARTIAL 2");
    unreadablePage = -1;
    assertThat(ask()).isEqualTo("EXACT 3");
    unreadablePage = 1;
    version++;
    assertThat(ask()).isEqualTo("ESTIMATE 3");
  }

  @Test
  void afterABurstItWorksATwentiethOfTheTimeHoweverOftenItIsAsked() throws InterruptedException {
    ask();
    assertThat(Duration.ofNanos(nanos)).isEqualTo(PER_PAGE.multipliedBy(3));
    for (version = 1; version < 1_000; version++) {
      ask();
    }
    assertThat((double) pagesRead * PER_PAGE.toNanos() / nanos).isBetween(0.049, 0.051);
  }
}
