package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.storage.io.MemoryFileSystem;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class EngineTest {
  @Test
  void aShardCanBeOpenedAfterAnOpeningThatFailedUnexpectedly() {
    var files = new MemoryFileSystem();
    try (var engine = Engine.open(files, Model.ROOT, Model.TINY, EngineListener.NONE)) {
      var isFirst = new AtomicBoolean(true);
      files.damageWrites(_ -> {
        if (isFirst.getAndSet(false)) {
          throw new OutOfMemoryError("injected");
        }
        return false;
      });
      assertThatThrownBy(() -> engine.openShard("s")).isInstanceOf(OutOfMemoryError.class);

      assertThat(engine.openShard("s").durable()).isEqualTo(LogPosition.ZERO);
    }
  }
}
