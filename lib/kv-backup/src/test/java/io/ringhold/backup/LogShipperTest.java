package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LogShipperTest extends WithFakeCluster {
  @Test
  void aFirstLogThatBeginsWhileTheFirstBackupUploadsHasNoGap() throws Exception {
    put("a", "1");
    bucket.once(
        "PUT tables/",
        () -> {
          put("b", "2");
          ship();
        });
    backUp();
    put("c", "3");
    ship();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b", "c");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aBackupBetweenTheStartAndTheFirstSegmentLeavesNoGap() throws Exception {
    try (var shipper = shipper()) {
      backUp();
      put("a", "1");
      shipper.ship();
    }
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a");
  }

  @Test
  void aFirstLogThatBeginsBeforeTheCheckpointsAreKnownHasNoGap() throws Exception {
    List<String> markers = new ArrayList<>();
    bucket.hook =
        request -> {
          if (request.startsWith("PUT running/") && markers.add(request) && markers.size() == 2) {
            for (int i = 0; i < 18; i++) {
              put("a", "x".repeat(1 << 20)); // more than one segment holds
            }
            put("a", "1");
            ship();
          }
        };
    backUp();
    put("b", "2");
    ship();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
  }

  @Test
  void afterAGapTheLogContinuesFromALaterBackup() throws Exception {
    ship();
    put("a", "1");
    cluster.forgetHistory();
    String backup = backUp();
    put("b", "2");
    ship();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
    assertThat(warnings).singleElement().asString().contains("has a gap", backup);
  }

  @Test
  void aGapIsReportedOnceAndTheNextBackupEndsIt() throws Exception {
    backUp();
    put("a", "1");
    cluster.forgetHistory();
    ship();
    ship();
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("up to the next backup cannot be restored");
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("has a gap");
    backUp();
    put("b", "2");
    ship();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
  }

  @Test
  void aFailedUploadLosesNothing() throws Exception {
    backUp();
    try (var shipper = shipper()) {
      for (String key : List.of("a", "b")) {
        put(key, "1");
        bucket.refuse("PUT log/");
        assertThatThrownBy(shipper::ship).isInstanceOf(IOException.class);
        bucket.acceptAll();
        assertThat(shipper.ship().changes()).isEqualTo(1);
      }
    }
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
  }

  @Test
  void twoShippersMakeOneLog() throws Exception {
    backUp();
    try (var one = shipper();
        var other = shipper()) {
      for (int value = 0; value < 5; value++) {
        put("a", "" + value);
        (value % 2 == 0 ? one : other).ship();
      }
    }
    assertThat(restored(Replay.Moment.LATEST)).isEqualTo(Map.of("a", "4"));
  }

  @Test
  void anotherClusterAtTheAddressIsNotShipped() throws Exception {
    try (var shipper = shipper()) {
      cluster.id = "other";
      assertThatThrownBy(shipper::ship).hasMessageContaining("another cluster answers");
    }
    assertThat(repository.log()).isEmpty();
  }

  @Test
  void aShipperWhoseClaimWasOverwrittenStops() throws Exception {
    try (var shipper = shipper()) {
      repository.write("cluster", new byte[1]);
      assertThatThrownBy(shipper::ship).hasMessageContaining("belongs to another cluster");
    }
    assertThat(repository.log()).isEmpty();
  }
}
