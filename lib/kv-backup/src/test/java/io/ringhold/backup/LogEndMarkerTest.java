package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogEndMarkerTest extends WithFakeCluster {
  @BeforeEach
  void fill() throws Exception {
    backUp();
    for (String key : List.of("a", "b", "c")) {
      put(key, "1");
      ship();
    }
  }

  @Test
  void aLostEndIsNoticedAlsoWithoutItsNoteUntilItIsShippedAgain() throws Exception {
    bucket.delete(repository.log().getLast().toString());
    Instant left = repository.logEnd().orElseThrow();
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST))
        .hasMessageContainingAll("is missing: it had reached", "--to " + left);
    bucket.delete(LogEndMarker.NAME);
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST))
        .hasMessageContainingAll("may be missing", "--to " + left);
    assertThat(restored(at(left))).containsOnlyKeys("a", "b");
    ship();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void aLostLogIsNoticedUntilTheNextBackup() throws Exception {
    bucket.objects.keySet().removeIf(name -> name.startsWith(Repository.LOG));
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("is missing");
    backUp();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void aShipperThatFailsAtEitherUploadRaisesNoFalseAlarm() throws Exception {
    put("d", "1");
    bucket.refuse("PUT log/");
    assertThatThrownBy(this::ship).hasMessageContaining("refused");
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b", "c");
    bucket.refuse("PUT " + LogEndMarker.NAME);
    assertThatThrownBy(this::ship).hasMessageContaining("refused");
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b", "c", "d");
  }
}
