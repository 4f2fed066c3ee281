package io.ringhold.verify.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientGroupTest {
  private static final int WORKLOADS = 7;

  private static long workloads(List<ClientGroup> groups, int steps) {
    return groups.stream()
        .flatMap(group -> IntStream.range(0, steps).mapToObj(_ -> group.next().getClass()))
        .distinct()
        .count();
  }

  @Test
  void atLeastFourClientsMeetOnEachKey() {
    for (int clients = 4; clients <= 300; clients++) {
      assertThat(clients / ClientGroup.of(clients).size()).isBetween(4, 7);
    }
  }

  @Test
  void thirtyTwoClientsDoEverythingAtTheSameTime() {
    assertThat(workloads(ClientGroup.of(32), 1)).isEqualTo(WORKLOADS);
  }

  @Test
  void fewClientsDoOneThingAfterTheOther() {
    for (int clients : new int[] {1, 9, 13, 17}) {
      List<ClientGroup> groups = ClientGroup.of(clients);
      assertThat(workloads(groups, 1)).isEqualTo(groups.size());
      assertThat(workloads(groups, 10_000)).isEqualTo(WORKLOADS);
    }
  }

  @Test
  void aGroupStaysWithOneKeyForSixHundredSteps() {
    ClientGroup group = ClientGroup.of(1).getFirst();
    Workload first = group.next();
    IntStream.range(1, 600).forEach(_ -> assertThat(group.next()).isSameAs(first));
    assertThat(group.next()).isNotSameAs(first);
  }
}
