package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.backup.FaultyDisk.Call;
import io.ringhold.storage.io.NoSpaceException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryBucketTest extends WithFakeCluster {
  private final FaultyDisk disk = new FaultyDisk();
  private Path root;
  private Bucket files;

  @BeforeEach
  void useADirectory(@TempDir Path volume) throws IOException {
    root = volume;
    files = new DirectoryBucket(root, disk);
    repository = new Repository(files, "k".repeat(32), this::now);
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE, write and sync the file",
    "WRITE, write and sync the file",
    "SYNC, write and sync the file",
    "CLOSE, write and sync the file",
    "RENAME, rename the file",
    "SYNC_DIRECTORY, sync its directory"
  })
  void aVolumeThatLacksACallSaysSoAndGetsNoBackup(Call call, String step) throws Exception {
    put("a", "1");
    String earlier = backUp();
    put("a", "2");
    disk.fail(call, new IOException("Operation not supported"));

    assertThatThrownBy(this::backUp)
        .hasMessageContainingAll(
            "failed to " + step + " (Operation not supported)",
            "Finished backups are not affected",
            "choose a writable volume");
    assertThat(backups()).containsExactly(earlier);
    assertThat(files.list("")).noneMatch(name -> name.startsWith("unfinished-"));
    assertThat(restored(of(earlier))).isEqualTo(Map.of("a", "1"));
  }

  @Test
  void aFileIsSyncedAndClosedBeforeItGetsItsName() throws IOException {
    List<Call> calls = new ArrayList<>();
    disk.fault = (call, _) -> calls.add(call);
    files.put("a", new byte[1]);
    assertThat(calls).containsSequence(Call.SYNC, Call.CLOSE, Call.RENAME, Call.SYNC_DIRECTORY);
  }

  @Test
  void aFileThatHasSilentlyLostBytesReplacesNothing() throws IOException {
    files.put("a", new byte[2]);
    disk.fault =
        (call, file) -> {
          if (call == Call.CLOSE) {
            Files.write(file, new byte[1]);
          }
        };
    assertThatThrownBy(() -> files.put("a", new byte[3])).hasMessageContaining("1 of 3 bytes");
    assertThat(root.resolve("a")).hasSize(2);
  }

  @Test
  void halfACopyOfATableIsNotReused() throws Exception {
    put("a", "1");
    disk.fault =
        (call, file) -> {
          if (call == Call.RENAME && file.startsWith(root.resolve(Repository.TABLES))) {
            Files.write(file, new byte[1]);
            throw new IOException("Input/output error");
          }
        };
    assertThatThrownBy(this::backUp).hasMessageContaining("failed to rename");

    disk.fault = (_, _) -> {};
    assertThat(restored(of(backUp()))).isEqualTo(Map.of("a", "1"));
  }

  @Test
  void aFailedRenameKeepsTheOldObjectAndThatOfAnotherWriter() throws IOException {
    files.put("old", new byte[1]);
    disk.fault =
        (call, _) -> {
          if (call == Call.RENAME) {
            Files.write(root.resolve("shared"), new byte[2]);
            throw new IOException("Input/output error");
          }
        };
    for (String name : List.of("shared", "old")) {
      assertThatThrownBy(() -> files.put(name, new byte[2])).isInstanceOf(IOException.class);
    }
    assertThat(files.list("")).containsExactly("old", "shared");
  }

  @Test
  void withoutHardLinksTheFirstObjectStays() throws IOException {
    disk.fail(Call.LINK, new IOException("Operation not supported"));
    files.putIfAbsent("a", new byte[1]);
    files.putIfAbsent("a", new byte[2]);
    assertThat(root.resolve("a")).hasSize(1);
    assertThat(files.list("")).containsExactly("a");
  }

  @Test
  void onAFullVolumeABackupCanStillBeDeleted() throws Exception {
    String first = backUp();
    String second = backUp();
    disk.fail(Call.WRITE, new NoSpaceException("No space left on device"));

    assertThatThrownBy(this::backUp).hasMessageContainingAll("is full", "kv backup delete");
    Retention.delete(repository, List.of(first), false, warnings::add);
    assertThat(backups()).containsExactly(second);
  }

  @Test
  void noTableIsDeletedWhileACrashCouldBringItsBackupBack() throws Exception {
    put("a", "1");
    String id = backUp();
    List<String> tables = files.list(Repository.TABLES);
    disk.fault =
        (call, path) -> {
          if (call == Call.SYNC_DIRECTORY && path.endsWith("backups")) {
            throw new IOException("Input/output error");
          }
        };

    assertThatThrownBy(() -> Retention.delete(repository, List.of(id), false, warnings::add))
        .hasMessageContaining("not all that is old was deleted");
    assertThat(files.list(Repository.TABLES)).isNotEmpty().isEqualTo(tables);
  }

  /// Reading a directory fails after it was opened, as reading a bad sector does.
  @Test
  void aFileWhoseReadFailsCountsAsDamaged() throws IOException {
    Files.createDirectory(root.resolve("a"));
    assertThatThrownBy(() -> repository.read("a")).isInstanceOf(DamageException.class);
    files.put("b", new byte[99]);
    assertThatThrownBy(() -> repository.download("b", root.resolve("no/scratch")))
        .isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void aMissingPermissionIsNamed() {
    disk.fail(Call.CREATE, new AccessDeniedException("file"));
    assertThatThrownBy(() -> files.put("a", new byte[1]))
        .hasMessageContainingAll("permission denied", "the user or the group");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "new/orders"})
  void aNewRepositoryIsClosedToOthersAndTheUmaskDecidesForItsGroup(String path) throws Exception {
    String usualFile = mode(Files.createFile(root.resolve("usual")));
    Path volume = Files.createDirectory(root.resolve("volume"));
    String usualDirectory = mode(volume);
    put("a", "1");

    for (int run = 0; run < 2; run++) {
      repository =
          new Repository(new DirectoryBucket(volume.resolve(path)), "k".repeat(32), this::now);
      backUp();
    }

    assertThat(mode(volume)).isEqualTo(usualDirectory);
    try (var made = Files.walk(volume)) {
      assertThat(made.skip(1))
          .isNotEmpty()
          .allSatisfy(file ->
              assertThat(mode(file))
                  .isEqualTo(
                      (Files.isDirectory(file) ? usualDirectory : usualFile).substring(0, 6)
                          + "---"));
    }
  }

  @Test
  void inARepositoryThatIsOpenToOthersTheUmaskDecides() throws IOException {
    Files.setPosixFilePermissions(
        Files.createFile(root.resolve(Repository.CLUSTER)),
        PosixFilePermissions.fromString("rw-r--r--"));
    new DirectoryBucket(root).put("a", new byte[1]);
    assertThat(mode(root.resolve("a"))).isEqualTo(mode(Files.createFile(root.resolve("usual"))));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void onlyOldTemporaryFilesAreDeletedAndOnlyByAWriter() throws IOException {
    var old = FileTime.from(Instant.now().minus(Duration.ofHours(2)));
    Files.setLastModifiedTime(Files.createFile(root.resolve("unfinished-1")), old);
    Files.setLastModifiedTime(Files.createFile(root.resolve("unfinished-notes")), old);
    Files.createFile(root.resolve("unfinished-2"));
    assertThat(files.list("")).hasSize(3);

    files.put("a", new byte[1]);

    assertThat(files.list("")).containsExactly("a", "unfinished-2", "unfinished-notes");
  }
}
