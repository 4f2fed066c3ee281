package io.ringhold.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.ChangeEvent;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.KeyFilter;
import io.ringhold.storage.Versioned;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class HistoryMessagesTest {
  @Test
  void aQueryArrivesAsItWasSent() {
    var source = new ChangeHistory.Source(3, new Arc(-5, 0), true);
    for (ChangeHistory.Query query :
        List.of(
            source.after(OptionalLong.empty(), false),
            source.after(OptionalLong.of(0), true),
            new ChangeHistory.Source(3, Arc.ALL, false, KeyFilter.of(7))
                .covering(List.of(KeyRange.prefix(Bytes.utf8("a"))))
                .after(OptionalLong.of(1), true),
            new ChangeHistory.Query(source, OptionalLong.of(9), false, 7, true, 8))) {
      assertThat(HistoryMessages.query(HistoryMessages.request(query))).isEqualTo(query);
    }
  }

  @Test
  void aPageArrivesAsItWasSent() {
    Bytes key = Bytes.utf8("k");
    List<ChangeEvent> changes =
        List.of(
            new ChangeEvent(key, Bytes.EMPTY, 5, 100, 200, true, true, Bytes.EMPTY, ""),
            new ChangeEvent(key, null, 6, 101, Versioned.NEVER, false, false, null, ""),
            new ChangeEvent(
                key, key, 7, 102, Versioned.NEVER, false, true, null, "00000000000000ab"));
    var page = new ChangeHistory.Page(4, changes, 8, 103, true);
    assertThat(HistoryMessages.page(HistoryMessages.response(ShardArc.getDefaultInstance(), page)))
        .isEqualTo(page);
  }
}
