package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// A bucket that lets a test act before each request.
final class MemoryBucket implements Bucket {
  interface Step {
    void run() throws Exception;
  }

  interface Hook {
    /// @param request such as `PUT log/...`
    void before(String request) throws Exception;
  }

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /// If above 0, lists give each table this size.
  volatile long tableBytes;

  /// Objects on a bad sector, until they are written again.
  final Set<String> unreadable = ConcurrentHashMap.newKeySet();

  volatile Hook hook = _ -> {};

  /// Runs a step before the next request that begins like this.
  void once(String requests, Step step) {
    var done = new AtomicBoolean();
    hook =
        request -> {
          if (request.startsWith(requests) && !done.getAndSet(true)) {
            step.run();
          }
        };
  }

  void refuse(String requests) {
    hook =
        request -> {
          if (request.startsWith(requests)) {
            throw new IOException("refused: " + request);
          }
        };
  }

  /// Refuses all requests after this many, as if the process had been killed.
  void failAfter(int requests) {
    var left = new AtomicInteger(requests);
    hook =
        _ -> {
          if (left.getAndDecrement() <= 0) {
            throw new IOException("killed");
          }
        };
  }

  /// Returns the stored array itself, so that a test can change it.
  byte[] content(String name) {
    return requireNonNull(objects.get(name));
  }

  void acceptAll() {
    hook = _ -> {};
  }

  private void before(String request) throws IOException {
    try {
      hook.before(request);
    } catch (IOException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    before("PUT " + name);
    objects.put(name, content);
    unreadable.remove(name);
  }

  @Override
  public void putIfAbsent(String name, byte[] content) throws IOException {
    before("PUT " + name);
    objects.putIfAbsent(name, content);
  }

  @Override
  public void put(String name, Content content) throws IOException {
    var bytes = new ByteArrayOutputStream();
    content.writeTo(bytes);
    put(name, bytes.toByteArray());
  }

  @Override
  public <T> Optional<T> get(String name, Reader<T> reader) throws IOException {
    before("GET " + name);
    if (unreadable.contains(name) && objects.containsKey(name)) {
      throw new Unreadable(name, new IOException("Input/output error"));
    }
    return objects.get(name) instanceof byte[] content
        ? Optional.of(reader.read(new ByteArrayInputStream(content)))
        : Optional.empty();
  }

  /// Replacing an object's array changes its stamp. Changing the array itself does not, as with a
  /// disk that rots.
  @Override
  public void forEach(String folder, Visitor visitor) throws IOException {
    before("LIST " + folder);
    for (var object :
        List.copyOf(objects.subMap(folder, folder + Character.MAX_VALUE).entrySet())) {
      byte[] content = object.getValue();
      long bytes = tableBytes > 0 && folder.equals(Repository.TABLES) ? tableBytes : content.length;
      visitor.visit(new Stored(object.getKey(), bytes, "" + System.identityHashCode(content)));
    }
  }

  @Override
  public void delete(String name) throws IOException {
    before("DELETE " + name);
    objects.remove(name);
  }
}
