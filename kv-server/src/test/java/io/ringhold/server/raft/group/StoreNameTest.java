package io.ringhold.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;

class StoreNameTest {
  /// Java writes numbers in the digits of the language that a process was started in.
  @Test
  void aShardHasTheSameDirectoryInEveryLanguage() {
    Locale before = Locale.getDefault();
    try {
      Locale.setDefault(Locale.forLanguageTag("ar-EG"));
      assertThat(ShardGroup.storeName(7)).isEqualTo("shard-007");
    } finally {
      Locale.setDefault(before);
    }
  }
}
