package io.ringhold.backup;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A view of a bucket that hides a folder from lists, or goes on showing an object as it once was.
final class BlindBucket implements Bucket {
  private final MemoryBucket bucket;
  private final Set<String> hidden = ConcurrentHashMap.newKeySet();
  private final MemoryBucket frozen = new MemoryBucket();

  BlindBucket(MemoryBucket bucket) {
    this.bucket = bucket;
  }

  void hide(String folder) {
    hidden.add(folder);
  }

  void freeze(String name) {
    frozen.objects.put(name, bucket.content(name));
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    bucket.put(name, content);
  }

  @Override
  public void put(String name, Content content) throws IOException {
    bucket.put(name, content);
  }

  @Override
  public void putIfAbsent(String name, byte[] content) throws IOException {
    bucket.putIfAbsent(name, content);
  }

  @Override
  public <T> Optional<T> get(String name, Reader<T> reader) throws IOException {
    return (frozen.objects.containsKey(name) ? frozen : bucket).get(name, reader);
  }

  @Override
  public void forEach(String folder, Visitor visitor) throws IOException {
    if (!hidden.contains(folder)) {
      frozen.forEach(folder, visitor);
      bucket.forEach(
          folder,
          object -> {
            if (!frozen.objects.containsKey(object.name())) {
              visitor.visit(object);
            }
          });
    }
  }

  @Override
  public void delete(String name) throws IOException {
    bucket.delete(name);
  }
}
