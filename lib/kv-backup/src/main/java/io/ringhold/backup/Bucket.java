package io.ringhold.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An object store for backups, with names such as `tables/ID`. An object appears whole and
/// durable, or not at all. Several threads use a bucket at once.
public interface Bucket extends AutoCloseable {
  /// @param location a directory, or `s3://BUCKET/PREFIX`
  /// @param environment may have `AWS_ENDPOINT_URL` and `AWS_REGION`
  static Bucket at(String location, Map<String, String> environment) {
    if (location.matches("s3://[^/]+.*")) {
      return new S3Bucket(location, environment);
    }
    if (location.isBlank() || location.contains("://")) {
      throw new BackupException(
          "'%s' is neither a directory nor like s3://BUCKET/PREFIX".formatted(location));
    }
    return new DirectoryBucket(Path.of(location).toAbsolutePath());
  }

  void put(String name, byte[] content) throws IOException;

  /// Writes an object unless it exists. Of two concurrent calls only one writes, unless the store
  /// has no conditional writes.
  void putIfAbsent(String name, byte[] content) throws IOException;

  Optional<byte[]> get(String name) throws IOException;

  /// The full names of the objects in a folder such as `tables/`, sorted.
  List<String> list(String folder) throws IOException;

  /// Deletes an object, or does nothing if it does not exist.
  void delete(String name) throws IOException;

  @Override
  default void close() {}
}
