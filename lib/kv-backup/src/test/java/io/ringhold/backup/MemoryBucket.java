package io.ringhold.backup;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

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
  }

  @Override
  public void putIfAbsent(String name, byte[] content) throws IOException {
    before("PUT " + name);
    objects.putIfAbsent(name, content);
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    before("GET " + name);
    return Optional.ofNullable(objects.get(name));
  }

  @Override
  public List<String> list(String folder) throws IOException {
    before("LIST " + folder);
    return objects.keySet().stream().filter(name -> name.startsWith(folder)).toList();
  }

  @Override
  public void delete(String name) throws IOException {
    before("DELETE " + name);
    objects.remove(name);
  }
}
