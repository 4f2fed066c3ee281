package io.ringhold.server.request;

import static io.ringhold.server.request.LockedShards.HELD;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Identity;
import io.ringhold.server.shard.Condition;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockedKeyTest {
  @Test
  void aDeleteIsToldOnlyOfAKeyThatItHasSent(@TempDir Path root) throws Exception {
    Requests requests = new LockedShards(true).requests(root);
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext());

    var ofKey = requests.deleteMany(caller, "", List.of(HELD), new Condition.None(), null);
    var ofRange = requests.deleteRange(caller, "", Bytes.utf8("{t}"), Bytes.utf8("{t~"), false);

    assertThatThrownBy(ofKey::orThrow).hasMessageContaining("holds the key '{t}held' in shard");
    assertThatThrownBy(ofRange::orThrow).hasMessageContaining("holds a key in shard");
  }
}
