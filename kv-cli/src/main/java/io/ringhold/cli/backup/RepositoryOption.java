package io.ringhold.cli.backup;

import io.ringhold.backup.Bucket;
import io.ringhold.backup.Repository;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments of `kv backup` that give the repository's location and its encryption key.
final class RepositoryOption {
  @Parameters(
      index = "0",
      paramLabel = "REPOSITORY",
      description = "A directory, or s3://BUCKET/PREFIX.")
  private String location = "";

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "Has the key that encrypts the repository (default: the text in $RINGHOLD_BACKUP_KEY).")
  private @Nullable Path keyFile;

  Repository open(Console console) throws IOException {
    String key =
        keyFile == null
            ? console.environment().get("RINGHOLD_BACKUP_KEY")
            : Utf8.text(Files.readAllBytes(keyFile));
    if (key == null) {
      throw Failure.usage(
          "backups are encrypted: set RINGHOLD_BACKUP_KEY, or give a text file with --key-file. For a new repository, make a key with: (umask 077; openssl rand -base64 32 >backup.key)");
    }
    return new Repository(
        Bucket.at(location, console.environment()),
        key,
        InstantSource.system(),
        BackupCommand.warnings(console));
  }
}
