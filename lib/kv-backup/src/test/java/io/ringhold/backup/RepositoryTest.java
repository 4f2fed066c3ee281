package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoryTest {
  private static final String KEY = "k".repeat(32);

  private Bucket bucket;
  private Repository repository;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    bucket = new DirectoryBucket(directory.resolve("new"));
    repository = new Repository(bucket, KEY);
    repository.claimFor("one");
  }

  @Test
  void anotherKeyOrClusterIsRefused() {
    assertThatThrownBy(() -> new Repository(bucket, KEY + "x")).hasMessageContaining("not the key");
    assertThatThrownBy(() -> repository.claimFor("two")).hasMessageContaining("another cluster");
  }

  @Test
  void nobodyCanReadChangeOrRenameAnObject() throws IOException {
    repository.write("a", "canary".getBytes(UTF_8));
    byte[] sealed = bucket.get("a").orElseThrow();
    assertThat(new String(sealed, ISO_8859_1)).doesNotContain("canary");
    bucket.put("b", sealed);
    assertThatThrownBy(() -> repository.read("b")).hasMessageContaining("damaged");
    for (int i = 0; i < sealed.length; i++) {
      byte[] flipped = sealed.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(sealed, i))) {
        bucket.put("a", damaged);
        assertThatThrownBy(() -> repository.read("a")).hasMessageContaining("damaged");
      }
    }
  }

  @Test
  void aShortKeyIsRefusedAndALineEndIsNoPartOfTheKey() throws IOException {
    assertThatThrownBy(() -> new Repository(bucket, " ".repeat(32) + "k"))
        .hasMessageContaining("at least 32");
    new Repository(bucket, KEY + "\n").claimFor("one");
  }

  @Test
  void theSameContentIsEncryptedDifferentlyEachTime() throws IOException {
    var encryption = new Encryption(KEY);
    assertThat(encryption.encrypt("a", new byte[1]))
        .isNotEqualTo(encryption.encrypt("a", new byte[1]));
  }

  /// The JDK's own GCM is the reference, because it has written the objects of all releases.
  @Test
  void objectsOfAnySizeAreThoseOfPlainGcm(@TempDir Path directory) throws Exception {
    var key =
        new SecretKeySpec(MessageDigest.getInstance("SHA-256").digest(KEY.getBytes(UTF_8)), "AES");
    for (int size :
        List.of(0, 1, 15, 16, 17, (128 << 10) - 1, 128 << 10, (128 << 10) + 1, 300_007)) {
      byte[] plain = new byte[size];
      new Random(size).nextBytes(plain);
      repository.write("a", out -> out.write(plain));
      byte[] sealed = bucket.get("a").orElseThrow();
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(128, sealed, 1, 12));
      cipher.updateAAD("a".getBytes(UTF_8));
      assertThat(cipher.doFinal(sealed, 13, sealed.length - 13)).isEqualTo(plain);
      repository.download("a", directory.resolve("plain"));
      assertThat(directory.resolve("plain")).hasBinaryContent(plain);
    }
  }

  @Test
  void aLargeTableNeedsLittleMemory(@TempDir Path directory) throws IOException {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] piece = new byte[256 << 10];
    long before = threads.getCurrentThreadAllocatedBytes();
    repository.write(
        "a",
        out -> {
          for (int i = 0; i < 64; i++) {
            out.write(piece);
          }
        });
    repository.download("a", directory.resolve("plain"));
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8 << 20);
    assertThat(directory.resolve("plain")).hasSize(16 << 20);
  }

  @Test
  void ofTwoClustersThatClaimTogetherOnlyOneWins() throws IOException {
    var shared = new MemoryBucket();
    var fast = new Repository(shared, KEY);
    var slow = new Repository(shared, KEY);
    shared.once("PUT cluster", () -> fast.claimFor("fast"));
    assertThatThrownBy(() -> slow.claimFor("slow")).hasMessageContaining("another cluster");
    fast.claimFor("fast");
  }

  @Test
  void twoProcessesOfOneClusterCanClaimTogether() throws IOException {
    var shared = new MemoryBucket();
    var fast = new Repository(shared, KEY);
    var slow = new Repository(shared, KEY);
    shared.once(
        "LIST tables/",
        () -> {
          fast.claimFor("one");
          fast.write(Repository.TABLES + new UUID(0, 0), new byte[0]);
        });
    slow.claimFor("one");
  }

  @Test
  void aLogOrTablesWithoutAClaimAreNotTakenOver() throws IOException {
    bucket.delete("cluster");
    for (String name :
        List.of(new SegmentName(1, 1, 1, "w").toString(), Repository.TABLES + new UUID(0, 0))) {
      repository.write(name, new byte[0]);
      assertThatThrownBy(() -> repository.claimFor("two")).hasMessageContaining("neither empty");
      bucket.delete(name);
    }
  }

  @Test
  void aDirectoryKeepsTheFirstOfTwoObjects(@TempDir Path directory) throws IOException {
    var files = new DirectoryBucket(directory);
    files.putIfAbsent("a", new byte[1]);
    files.putIfAbsent("a", new byte[2]);
    assertThat(files.get("a").orElseThrow()).hasSize(1);
    assertThat(files.list("")).containsExactly("a");
  }
}
