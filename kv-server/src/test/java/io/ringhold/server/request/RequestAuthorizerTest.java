package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.States;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RequestAuthorizerTest {
  private static final Identity ALICE = Identity.user("alice");
  private static final Bytes KEY = Bytes.utf8("order:1");

  private static ClusterState state(Grant... grants) {
    return States.with(
        States.of(1, List.of("a"), List.of(List.of("a"))),
        new AccessPolicy(
            Map.of("r", List.of(grants)),
            Map.of("alice", new AccessPolicy.User(List.of("r"), List.of(), Quota.NONE))));
  }

  private static Grant grant(Permission permission, String keyspace, String prefix) {
    return new Grant(permission, keyspace, KeyRange.prefix(Bytes.utf8(prefix)));
  }

  private static Keyspace keyspace(ClusterState state, String name) {
    return state.keyspace(name).orElseThrow();
  }

  private static boolean mayRead(ClusterState state, String keyspace, Bytes key) {
    return passes(
        () -> permit(state, List.of(KeyAccess.read(keyspace(state, keyspace).storageKey(key)))));
  }

  private static void permit(ClusterState state, List<KeyAccess> uses) {
    new RequestAuthorizer(() -> state, new AuditLog(() -> 0), Time.SYSTEM).permit(ALICE, uses);
  }

  private static void write(ClusterState state, Operation... operations) {
    permit(state, KeyAccess.of(List.of(operations)));
  }

  private static boolean passes(Runnable check) {
    try {
      check.run();
      return true;
    } catch (Failure failure) {
      assertThat(failure.facts().reason()).isEqualTo("PERMISSION_DENIED");
      return false;
    }
  }

  @Test
  void aGrantHoldsForItsKeysInItsKeyspaceOnly() {
    ClusterState state = state(grant(Permission.READ, "shop", "order:"));
    assertThat(mayRead(state, "shop", KEY)).isTrue();
    assertThat(mayRead(state, "shop", Bytes.utf8("order"))).isFalse();
    assertThat(mayRead(state, "shop", Bytes.utf8("order;"))).isFalse();
    assertThat(mayRead(state, "default", KEY)).isFalse();
    assertThat(mayRead(state(grant(Permission.READ, "*", "")), "default", KEY)).isTrue();
    assertThat(mayRead(state(grant(Permission.WRITE, "*", "")), "default", KEY)).isFalse();
    assertThat(mayRead(state(Grant.forCluster(Permission.OBSERVE)), "shop", KEY)).isFalse();
    assertThat(mayRead(state(Grant.forCluster(Permission.ADMIN)), "shop", KEY)).isTrue();
  }

  @Test
  void whatTellsWhetherAKeyExistsNeedsToReadIt() {
    Condition none = new Condition.None();
    ClusterState writes = state(grant(Permission.WRITE, "default", "order:"));
    ClusterState both =
        state(
            grant(Permission.WRITE, "default", "order:"),
            grant(Permission.READ, "default", "order:"));
    Bytes key = keyspace(writes, "default").storageKey(KEY);
    Operation put = new Operation.Put(key, Bytes.EMPTY, none);
    List<Operation> telling =
        List.of(
            new Operation.Put(key, Bytes.EMPTY, new Condition.IfAbsent()),
            new Operation.Put(key, Bytes.EMPTY, new Condition.IfVersion(3)),
            new Operation.Delete(key, none));
    assertThatCode(() -> write(writes, put)).doesNotThrowAnyException();
    for (Operation operation : telling) {
      // One among others, too.
      assertThatThrownBy(() -> write(writes, put, operation))
          .isInstanceOf(Failure.class)
          .hasMessageContaining("user 'alice' may not read the key 'order:1' in keyspace default");
      assertThatCode(() -> write(both, put, operation)).doesNotThrowAnyException();
    }
  }

  /// A range must never let anybody see a key that he could not get.
  @Test
  void aRangeIsOpenOnlyIfAllItsKeysAre() {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("RequestAuthorizerTest: -Dringhold.seed=" + seed);
    Random random = new Random(seed);
    int open = 0;
    for (int i = 0; i < 20_000; i++) {
      List<Grant> grants = new ArrayList<>();
      for (int g = random.nextInt(3); g >= 0; g--) {
        grants.add(
            new Grant(Permission.READ, random.nextInt(4) == 0 ? "shop" : "default", range(random)));
      }
      ClusterState state = state(grants.toArray(Grant[]::new));
      KeyRange asked = range(random);
      Keyspace keyspace = keyspace(state, "default");
      KeyRange storage =
          keyspace.range(asked.from(), asked.to() == null ? Bytes.EMPTY : asked.to());
      if (passes(() -> permit(state, List.of(KeyAccess.read("scan", storage))))) {
        open++;
        for (byte a = 0; a < 4; a++) {
          for (byte b = -1; b < 4; b++) {
            Bytes key = Bytes.wrap(b < 0 ? new byte[] {a} : new byte[] {a, b});
            boolean isAsked =
                asked.from().compareTo(key) <= 0
                    && (asked.to() == null || key.compareTo(asked.to()) < 0);
            assertThat(!isAsked || mayRead(state, "default", key)).isTrue();
          }
        }
      }
    }
    assertThat(open).isGreaterThan(100);
  }

  private static KeyRange range(Random random) {
    Bytes one = key(random);
    Bytes other = key(random);
    return switch (random.nextInt(3)) {
      case 0 -> new KeyRange(one, null);
      case 1 -> KeyRange.prefix(one);
      default -> one.compareTo(other) < 0 ? new KeyRange(one, other) : new KeyRange(other, one);
    };
  }

  private static Bytes key(Random random) {
    byte[] key = new byte[1 + random.nextInt(2)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) random.nextInt(4);
    }
    return Bytes.wrap(key);
  }
}
