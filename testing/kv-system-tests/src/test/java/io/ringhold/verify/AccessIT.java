package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.ringhold.client.Condition;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.fixtures.AccessMatrix;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What `AccessTest` of `kv-server` cannot show on its one node: a server with a defect, and
/// changes that reach all nodes.
class AccessIT extends WithUsers {
  @Test
  void aServerThatForgetsToLookAtScansIsCaught() throws Exception {
    start(Defect.UNAUTHORIZED_SCANS, Timeouts.HALF);
    users();

    var reader = AccessMatrix.as(channel(""), "reader", passwords.getOrDefault("reader", ""));
    assertThat(
            new AccessMatrix(INSIDE, "stock:")
                .letIn(reader, Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED))
        .contains("scan outside", "scan all");
  }

  /// On all nodes, as soon as the change is answered, and on connections that exist.
  @Test
  void passwordsAreReplacedAndUsersDroppedAtOnce() throws Exception {
    start(3, Timeouts.FULL);
    users();
    byte[] key = (INSIDE + 1).getBytes(UTF_8);
    try (var stranger = client("editor", "wrong")) {
      assertRefused(stranger, key, "UNAUTHENTICATED");
    }
    try (var boss = admin();
        var first = client("editor", passwords.getOrDefault("editor", ""))) {
      KvAccess access = boss.admin().access();
      first.put("", key, key, Condition.NONE);
      String next = KvAccess.newPassword();
      change(access, epoch -> access.addPassword("editor", next, false, epoch));
      first.put("", key, key, Condition.NONE);
      try (var second = client("editor", next)) {
        second.put("", key, key, Condition.NONE);
        change(access, epoch -> access.addPassword("editor", next, true, epoch));
        assertRefused(first, key, "UNAUTHENTICATED");
        second.put("", key, key, Condition.NONE);

        change(access, epoch -> access.setUser("editor", List.of("reader"), epoch));
        assertRefused(second, key, "PERMISSION_DENIED");
        change(access, epoch -> access.dropUser("editor", epoch));
        assertRefused(second, key, "UNAUTHENTICATED");
      }
    }
  }

  private static void assertRefused(KvClient client, byte[] key, String reason) {
    assertThatThrownBy(() -> client.put("", key, key, Condition.NONE))
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }
}
