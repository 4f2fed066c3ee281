package io.ringhold.server.available;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.available.Actor;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Dot;
import io.ringhold.available.Replica;
import io.ringhold.available.ReplicaSet;
import io.ringhold.available.ReplicaTransport;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.Sibling;
import io.ringhold.available.Siblings;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskAdmissionTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes ABSENT = Bytes.utf8("absent");
  private static final Actor OTHER = new Actor("b", 1);

  private final DiskAdmission full = new DiskAdmission(use -> use != DiskUse.GROWS);
  private final DiskAdmission fuller = new DiskAdmission(use -> use == DiskUse.FREES);

  @Test
  void aFullReplicaTakesTheDeletesOfOthersButNotTheirValues(@TempDir Path root) throws IOException {
    try (var disk = new AvailableStorage(new DiskFileSystem(), root, Runnable::run, _ -> {})) {
      disk.open();
      var rows =
          new ReplicaRowStore(
              disk, Bytes.wrap(new byte[ReplicaRowStore.PREFIX_BYTES]), new RowSizeEstimator());
      var replica =
          new Replica(
              new Actor("a", 1),
              ConflictPolicy.SIBLINGS,
              ReplicaSet.first(1, List.of("a", "b")),
              new NoPeers(),
              rows,
              1,
              0);
      Siblings known = only(new Sibling.Value(new Dot(OTHER, 1), 0, KEY));
      Siblings newer = only(new Sibling.Value(new Dot(OTHER, 2), 0, KEY));
      Siblings deleted =
          only(new Sibling.Tombstone(new Dot(OTHER, 3), 0, null, VersionVector.EMPTY));
      replica.answer(1, new Request.Merge(KEY, known));

      assertThat(List.of(known, newer, deleted))
          .map(siblings -> full.admits(replica, new Request.Merge(KEY, siblings)))
          .containsExactly(true, false, true);
      assertThat(List.of(known, newer, deleted))
          .map(siblings -> full.admits(replica, KEY, siblings))
          .containsExactly(true, false, true);
      assertThat(List.of(KEY, ABSENT))
          .map(key -> fuller.admits(replica, new Request.Merge(key, deleted)))
          .containsExactly(true, false);
    }
  }

  private static Siblings only(Sibling sibling) {
    return new Siblings(new VersionVector(0, List.of(sibling.dot())), List.of(sibling));
  }

  private record NoPeers() implements ReplicaTransport {
    @Override
    public void ask(Actor replica, long epoch, Request request, Consumer<Reply> then) {}

    @Override
    public List<Actor> nearestFirst(List<Actor> replicas) {
      return replicas;
    }

    @Override
    public boolean seemsDown(Actor replica) {
      return true;
    }
  }
}
