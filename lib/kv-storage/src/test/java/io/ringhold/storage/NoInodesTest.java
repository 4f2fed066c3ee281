package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A disk may have bytes left and yet no room for another file. Only Linux can show it: on a disk
/// of its own, which goes with the process that mounted it.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NoInodesTest {
  @TempDir Path mountPoint;
  private Process mounted;
  private Path disk;

  @BeforeEach
  void mount() throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/unshare")), "there is no unshare");
    mounted =
        new ProcessBuilder(
                "unshare",
                "--user",
                "--map-root-user",
                "--mount",
                "sh",
                "-c",
                "mount -t tmpfs -o size=64m,nr_inodes=40 none \"$0\" && echo ready && read -r _",
                mountPoint.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assumeTrue("ready".equals(mounted.inputReader().readLine()), "nothing may be mounted here");
    disk = Path.of("/proc/" + mounted.pid() + "/root" + mountPoint.toRealPath());
  }

  @AfterEach
  void unmount() throws InterruptedException {
    if (mounted != null) {
      mounted.destroy();
      mounted.waitFor();
    }
  }

  @Test
  void aFlushThatFindsNoRoomForAFileIsTriedUntilThereIs() throws IOException {
    var failures = new Failures();
    try (var engine = Engine.open(new DiskFileSystem(), disk, Model.TINY, failures);
        var shard = engine.openShard("s")) {
      shard.write(new WriteBatch().put(Bytes.utf8("k"), Bytes.utf8("v")));
      shard.advance(new LogPosition(1, 1, 0));
      var others = makeFilesUntilRefused();
      assertThatExceptionOfType(StorageException.DiskFull.class)
          .isThrownBy(() -> shard.flush(Bytes.EMPTY));
      assertThatExceptionOfType(StorageException.DiskFull.class)
          .isThrownBy(() -> engine.openShard("t"));
      for (var other : others) {
        Files.delete(other);
      }
      while (shard.durable().index() < 1) {
        LockSupport.parkNanos(100_000);
      }
      engine.openShard("t").close();
      assertThat(failures.all).hasOnlyElementsOfType(StorageException.DiskFull.class);
    }
  }

  private List<Path> makeFilesUntilRefused() {
    var made = new ArrayList<Path>();
    try {
      while (true) {
        made.add(Files.createFile(disk.resolve("other-" + made.size())));
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left");
      return made;
    }
  }
}
