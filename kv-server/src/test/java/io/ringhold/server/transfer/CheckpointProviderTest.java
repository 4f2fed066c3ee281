package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Time;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointProviderTest {
  @TempDir private Path root;
  private volatile Instant now = Instant.parse("2026-11-21T00:00:00Z");

  /// As long as it is kept the shard's log grows.
  @Test
  void oneThatNobodyReadsIsGivenUpThoughTheClockWasSetBackByADay() throws Exception {
    try (Engine engine =
            Engine.open(
                new DiskFileSystem(),
                root.resolve("shards"),
                EngineOptions.defaults(),
                EngineListener.NONE);
        CheckpointProvider checkpoints =
            new CheckpointProvider(
                root.resolve("checkpoints"),
                new TransferRateLimiter(() -> 0, Time.SYSTEM),
                () -> now,
                CheckpointProvider.Maker.HONEST)) {
      Shard shard = engine.openShard("s");
      shard.advance(new LogPosition(1, 10, 0));
      var _ = checkpoints.open("s", shard, () -> shard.flush(shard.attachment()), "reader");
      now = now.minus(Duration.ofDays(1));
      checkpoints.sweep();
      assertThat(checkpoints.heldFrom("s")).isEqualTo(10);
      now = now.plus(Duration.ofMinutes(2));
      checkpoints.sweep();
      assertThat(checkpoints.heldFrom("s")).isEqualTo(Long.MAX_VALUE);
    }
  }
}
