package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Each command of the real `kv`, with its own heap, works on 100 manifests of 70,000 tables each.
/// That is about 4 TB in each backup, but here the tables are empty.
@Tag("soak")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ManyManifestsIT {
  private static final Path KV = Path.of(System.getProperty("ringhold.home", "../.."), "kv");
  private static final String KEY = "k".repeat(32);
  private static final int MANIFESTS = 100;
  private static final int TABLES = 70_000;

  @RegisterExtension final Clusters clusters = new Clusters();
  private Path directory;
  private Path repository;
  private String endpoints;

  @BeforeEach
  void startNode() throws IOException {
    directory = clusters.directory();
    repository = directory.resolve("backups");
    endpoints = String.join(",", clusters.running(1, 1, Timeouts.FULL).endpoints());
  }

  @Test
  void eachCommandStaysWithinItsHeap() throws Exception {
    kv("put a 1");
    kv("backup create backups");
    String newest = multiply();

    assertThat(kv("backup list backups --json").lines()).hasSize(MANIFESTS);
    assertThat(kv("backup verify backups")).contains("OK", newest);
    kv("backup restore backups --keyspace default --into copy");
    assertThat(kv("get a --keyspace copy")).startsWith("1");
    Process follow = start("backup follow backups --every 1s");
    try {
      await()
          .atMost(Duration.ofMinutes(5))
          .until(() -> output("follow").matches("(?s).*new changes: \\d+\\n.*"));
    } finally {
      follow.destroy();
      follow.waitFor();
    }
    kv("backup log backups");
    Files.writeString(directory.resolve("key"), KEY + "2");
    assertThat(kv("backup create backups --keep 50")).contains("deleted backup");
    kv("backup delete backups " + newest);
    kv("backup key backups --new-key-file key");
    assertThat(kv("backup verify backups --key-file key")).contains("OK");
  }

  /// Replaces the one backup by copies that have many more tables, and returns the id of the last.
  private String multiply() throws Exception {
    Path only;
    try (var manifests = Files.list(repository.resolve("backups"))) {
      only = manifests.findFirst().orElseThrow();
    }
    byte[] sealed = Files.readAllBytes(only);
    Manifest real =
        Manifest.parseFrom(
            cipher(Cipher.DECRYPT_MODE, "backups/" + only.getFileName(), sealed)
                .doFinal(sealed, 13, sealed.length - 13));
    // Each backup replaces a hundredth of the tables.
    int step = TABLES / 100;
    for (int table = 0; table < TABLES + MANIFESTS * step; table++) {
      write("tables/" + new UUID(0, table), new byte[0]);
    }
    for (int number = 0; number < MANIFESTS; number++) {
      boolean isLast = number == MANIFESTS - 1;
      var copy = real.toBuilder().clearStamps();
      if (!isLast) {
        copy.setId("20200101-000000-%04x".formatted(number)).setTakenAtMs(number + 1);
        for (var file : copy.getCheckpoints(0).getFilesList()) {
          if (file.getTable().isEmpty()) {
            write(
                "parts/%s.0.%s".formatted(copy.getId(), file.getName()),
                new byte[(int) file.getBytes()]);
          }
        }
      }
      for (int table = number * step; table < number * step + TABLES; table++) {
        copy.getCheckpointsBuilder(0)
            .addFilesBuilder()
            .setName(table + ".padding")
            .setTable(new UUID(0, table).toString());
        copy.addStamps(table);
      }
      write("backups/" + copy.getId(), copy.build().toByteArray());
    }
    return real.getId();
  }

  private void write(String name, byte[] content) throws Exception {
    byte[] sealed = new byte[content.length + 29];
    sealed[0] = 1;
    cipher(Cipher.ENCRYPT_MODE, name, sealed).doFinal(content, 0, content.length, sealed, 13);
    Files.write(repository.resolve(name), sealed);
  }

  private static Cipher cipher(int mode, String name, byte[] sealed) throws Exception {
    byte[] key = MessageDigest.getInstance("SHA-256").digest(KEY.getBytes(UTF_8));
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, sealed, 1, 12));
    cipher.updateAAD(name.getBytes(UTF_8));
    return cipher;
  }

  private Process start(String command) throws IOException {
    var builder = new ProcessBuilder((KV.toAbsolutePath() + " " + command).split(" "));
    builder
        .environment()
        .putAll(Map.of("RINGHOLD_BACKUP_KEY", KEY, "RINGHOLD_ENDPOINTS", endpoints));
    return builder
        .directory(directory.toFile())
        .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve("errors").toFile()))
        .redirectOutput(
            directory.resolve(command.contains("follow") ? "follow" : "output").toFile())
        .start();
  }

  private String output(String name) throws IOException {
    return Files.readString(directory.resolve(name));
  }

  private String kv(String command) throws Exception {
    long beganAt = System.nanoTime();
    int exitCode = start(command).waitFor();
    assertThat(exitCode).as("kv %s: %s", command, output("errors")).isZero();
    System.out.printf("kv %s: %d s%n", command, (System.nanoTime() - beganAt) / 1_000_000_000);
    return output("output");
  }
}
