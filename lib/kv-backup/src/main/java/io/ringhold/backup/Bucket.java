package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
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

  /// What the store says of an object without a download.
  ///
  /// @param stamp a hash of its size, time and ETag, which changes when it is written again
  record Stored(String name, long bytes, long stamp) {
    Stored(String name, long bytes, String version) {
      this(
          name,
          bytes,
          Hashing.farmHashFingerprint64().hashString(bytes + " " + version, UTF_8).asLong());
    }
  }

  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  interface Reader<T> {
    /// Reads an object. If the download breaks, it is called again with the whole object.
    T read(InputStream in) throws IOException;
  }

  /// The store has an object, but cannot read it, as with a bad sector. That may or may not last.
  final class Unreadable extends IOException {
    private static final long serialVersionUID = 1L;

    Unreadable(String name, IOException cause) {
      super("cannot read %s: %s".formatted(name, cause.getMessage()), cause);
    }
  }

  interface Visitor {
    void visit(Stored object) throws IOException;
  }

  void put(String name, byte[] content) throws IOException;

  /// Writes an object of any size in little memory. Nothing is stored if `content` throws.
  void put(String name, Content content) throws IOException;

  /// Writes an object unless it exists. Of two concurrent calls only one writes, unless the store
  /// has no conditional writes.
  void putIfAbsent(String name, byte[] content) throws IOException;

  /// Returns what `reader` makes of an object, or empty if the object does not exist.
  <T> Optional<T> get(String name, Reader<T> reader) throws IOException;

  default Optional<byte[]> get(String name) throws IOException {
    return get(name, InputStream::readAllBytes);
  }

  /// Visits the objects in a folder such as `tables/`, in any order and in little memory.
  void forEach(String folder, Visitor visitor) throws IOException;

  /// The full names of the objects in a folder, sorted.
  default List<String> list(String folder) throws IOException {
    List<String> names = new ArrayList<>();
    forEach(folder, object -> names.add(object.name()));
    Collections.sort(names);
    return names;
  }

  /// Deletes an object, or does nothing if it does not exist.
  void delete(String name) throws IOException;

  @Override
  default void close() {}
}
