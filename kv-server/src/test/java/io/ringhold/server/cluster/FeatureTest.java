package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.node.BuildInfo;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class FeatureTest {
  /// Released builds have stored these numbers. Only add to the list.
  @Test
  void theNumbersStay() {
    assertThat(Feature.values())
        .extracting(feature -> feature.level() + " " + feature)
        .containsExactly(
            "1 CLUSTER_DOCUMENT",
            "2 LIMITED_ANSWERS",
            "3 SPLITS",
            "4 USERS",
            "5 QUOTAS_AND_AUDIT",
            "6 HISTORY_AND_LEASES",
            "7 AVAILABLE_KEYSPACES",
            "8 CLOCKS_IN_ENTRIES",
            "9 EDITS",
            "10 LARGE_DATA",
            "11 TRANSACTIONS",
            "12 CURSOR_TAGS",
            "12 AUTOMATIC_MOVE_LIMIT",
            "12 DISK_MARKS",
            "12 COUNTED_CHECKS",
            "12 SINGLE_SHARD_READS",
            "12 KEYSPACE_HISTORY",
            "12 ANCHOR_COMMITS_LAST",
            "13 IDEMPOTENCY_KEYS",
            "13 SHARED_SNAPSHOTS",
            "13 CATALOG_HISTORY",
            "13 AVAILABLE_CHANGES");
  }

  @Test
  void thisBuildReportsTheLevelOfItsNewestFeature() {
    assertThat(BuildInfo.current().featureLevel())
        .isEqualTo(Arrays.asList(Feature.values()).getLast().level());
  }

  @Test
  void aFeatureIsOnFromItsLevel() {
    assertThat(Feature.values())
        .filteredOn(feature -> feature.isOnAt(3))
        .containsExactly(Feature.CLUSTER_DOCUMENT, Feature.LIMITED_ANSWERS, Feature.SPLITS);
  }
}
