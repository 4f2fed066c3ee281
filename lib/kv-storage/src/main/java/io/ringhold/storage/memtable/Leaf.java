package io.ringhold.storage.memtable;

import io.ringhold.storage.entry.Keys;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/// A leaf of the memtable's B+ tree, with up to 15 keys. Slots are filled one after the other and
/// keep their keys. Their order is one number, `size | slot of the first key << 4 | ...`, so that a
/// single store publishes a new key (Mao, Kohler and Morris 2012, Masstree).
///
/// A full leaf is left unchanged and replaced by two others, so a reader that still holds it finds
/// all keys that it had when the reader arrived.
final class Leaf extends Node {
  static final int SLOTS = 15;
  private static final VarHandle REFERENCE = MethodHandles.arrayElementVarHandle(int[].class);

  private final long[] heads = new long[SLOTS];
  private final int[] references = new int[SLOTS];
  private volatile long order;

  Leaf(int prefix) {
    super(prefix);
  }

  /// Returns the number of keys and the sorted order of their slots, packed into one number.
  long order() {
    return order;
  }

  static int size(long order) {
    return (int) order & SLOTS;
  }

  /// Returns the address, in the memtable's arena, of the newest version of a key.
  ///
  /// @param place the key's position in sorted order, from 0
  int reference(long order, int place) {
    return (int) REFERENCE.getAcquire(references, slot(order, place));
  }

  private static int slot(long order, int place) {
    return (int) (order >>> (4 * place + 4)) & SLOTS;
  }

  /// Returns the sorted position of a key, or `~insertionPoint` if the key is absent.
  int find(Arena arena, long order, byte[] key) {
    long head = head(key);
    int low = 0;
    int high = size(order);
    while (low < high) {
      int middle = (low + high) >>> 1;
      int slot = slot(order, middle);
      int compared = Long.compareUnsigned(heads[slot], head);
      if (compared == 0) {
        compared = compareWhole(arena, reference(order, middle), key);
      }
      if (compared == 0) {
        return middle;
      }
      if (compared < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }

  /// Compares the whole key of an arena record with `key`. Any version of the record's key will do.
  private static int compareWhole(Arena arena, int reference, byte[] key) {
    byte[] chunk = arena.chunk(reference);
    int at = Arena.at(reference);
    int from = Arena.keyAt(at);
    return Arrays.compareUnsigned(
        chunk, from, from + Arena.keyLength(chunk, at), key, 0, key.length);
  }

  /// Points the key at this sorted position to the record of its newer version.
  void replace(int place, int reference) {
    REFERENCE.setRelease(references, slot(order, place), reference);
  }

  /// Inserts a new key at this sorted position. The leaf must have a free slot.
  void insert(int place, byte[] key, int reference) {
    insert(place, head(key), reference);
  }

  private void insert(int place, long head, int reference) {
    long now = order;
    int slot = size(now);
    heads[slot] = head;
    references[slot] = reference;
    int shift = 4 * place + 4;
    long before = now & (1L << shift) - 1;
    // Shifted in two steps, because at place 14 one shift by 64 would shift by 0.
    long behind = now >>> shift << (shift + 4);
    order = (before | (long) slot << shift | behind) + 1;
  }

  /// Returns a new leaf with the keys at the sorted positions from `from` to `to` (exclusive).
  /// `prefix` is the number of leading bytes that all keys in the new leaf's range share.
  Leaf part(Arena arena, int from, int to, int prefix) {
    var part = new Leaf(prefix);
    for (int place = from; place < to; place++) {
      int reference = reference(order, place);
      byte[] chunk = arena.chunk(reference);
      int at = Arena.at(reference);
      int keyAt = Arena.keyAt(at);
      long head = Keys.head(chunk, keyAt + prefix, keyAt + Arena.keyLength(chunk, at));
      part.insert(place - from, head, reference);
    }
    return part;
  }
}
