package io.ringhold.storage.memtable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.Span;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The in-memory write buffer of a shard: a B+ tree of keys, each with a chain of versions, newest
/// first. It allows one writer and any number of concurrent readers, which never wait.
///
/// A reader finds all writes up to any sequence that was published to it after its write. Nodes are
/// replaced and never taken apart, and the range of a node that a reader still holds may have been
/// split, but has never moved.
public final class Memtable {
  private static final int DEPTH_MAX = 12;
  private static final int LEAF_BYTES = 272;

  private final Arena arena = new Arena();
  private final Inner[] path = new Inner[DEPTH_MAX];
  private final int[] taken = new int[DEPTH_MAX];
  private volatile Node root = new Leaf(0);
  private volatile long bytes;
  private long treeBytes = LEAF_BYTES;

  /// Adds a put. Only the single writer thread may call this.
  public void put(byte[] key, long sequence, byte[] value) {
    add(key, Entry.put(sequence), value);
  }

  /// Adds a put that expires. Only the single writer thread may call this.
  public void put(byte[] key, long sequence, byte[] value, long expiresAtMs) {
    add(key, Entry.expiringPut(sequence), Entry.expiring(expiresAtMs, value));
  }

  /// Adds a tombstone. Only the single writer thread may call this.
  public void delete(byte[] key, long sequence) {
    add(key, Entry.delete(sequence), NOTHING);
  }

  /// Returns a new memtable with a copy of the entries of a cursor, deletes included.
  public static Memtable copyOf(EntryCursor entries) throws IOException {
    var copy = new Memtable();
    while (entries.next()) {
      int from = entries.storedAt();
      copy.add(
          entries.copyOfKey(),
          entries.tag(),
          Arrays.copyOfRange(entries.valueBytes(), from, from + entries.storedLength()));
    }
    return copy;
  }

  private static final byte[] NOTHING = new byte[0];

  private void add(byte[] key, long tag, byte[] value) {
    int depth = 0;
    Node node = root;
    while (node instanceof Inner inner) {
      path[depth] = inner;
      taken[depth] = inner.childOf(key);
      node = inner.child(taken[depth]);
      depth++;
    }
    var leaf = (Leaf) node;
    int place = leaf.find(arena, leaf.order(), key);
    if (place >= 0) {
      leaf.replace(place, arena.add(leaf.reference(leaf.order(), place), tag, key, value));
    } else {
      int reference = arena.add(Arena.NONE, tag, key, value);
      if (Leaf.size(leaf.order()) < Leaf.SLOTS) {
        leaf.insert(~place, key, reference);
      } else {
        split(leaf, depth, ~place, key, reference);
      }
    }
    bytes = arena.bytes() + treeBytes;
  }

  /// Splits a full leaf in the middle and inserts the key, whose sorted position in it is `place`.
  /// A key that sorts last gets a new leaf instead, so that ascending inserts leave full leaves.
  private void split(Leaf leaf, int depth, int place, byte[] key, int reference) {
    int at = place == Leaf.SLOTS ? Leaf.SLOTS : (Leaf.SLOTS + 1) / 2;
    byte[] first = at == Leaf.SLOTS ? key : arena.key(leaf.reference(leaf.order(), at));
    byte[] last = arena.key(leaf.reference(leaf.order(), at - 1));
    byte[] separator = Arrays.copyOf(first, Arrays.mismatch(last, first) + 1);
    byte[] low = low(depth);
    byte[] high = high(depth);
    Leaf left = leaf.part(arena, 0, at, Node.sharedBy(low, separator));
    Leaf right = leaf.part(arena, at, Leaf.SLOTS, Node.sharedBy(separator, high));
    if (Arrays.compareUnsigned(key, separator) < 0) {
      left.insert(place, key, reference);
    } else {
      right.insert(place - at, key, reference);
    }
    treeBytes += LEAF_BYTES + separator.length;
    install(depth, left, separator, right);
  }

  /// Replaces the node at this depth of the insert path with its halves, and splits full parents.
  private void install(int depth, Node left, byte[] separator, Node right) {
    if (depth == 0) {
      root = Inner.over(left, separator, right);
      return;
    }
    int above = depth - 1;
    Inner grown = path[above].with(taken[above], left, separator, right);
    if (grown.size() <= Inner.CHILDREN_MAX) {
      replace(above, grown);
    } else {
      install(above, grown.left(low(above)), grown.middle(), grown.right(high(above)));
    }
  }

  private void replace(int depth, Inner with) {
    if (depth == 0) {
      root = with;
    } else {
      path[depth - 1].replace(taken[depth - 1], with);
    }
  }

  /// Returns the lower key bound of the node at this depth of the insert path, or null for none.
  private byte @Nullable [] low(int depth) {
    for (int above = depth - 1; above >= 0; above--) {
      byte[] low = path[above].lowOf(taken[above]);
      if (low != null) {
        return low;
      }
    }
    return null;
  }

  private byte @Nullable [] high(int depth) {
    for (int above = depth - 1; above >= 0; above--) {
      byte[] high = path[above].highOf(taken[above]);
      if (high != null) {
        return high;
      }
    }
    return null;
  }

  /// Looks for the newest version of a key that is not newer than `sequenceMax`, deletes included.
  ///
  /// @return whether there is one, which `found` then points at
  public boolean get(byte[] key, long sequenceMax, Entry found) {
    Node node = root;
    while (node instanceof Inner inner) {
      node = inner.child(inner.childOf(key));
    }
    var leaf = (Leaf) node;
    long order = leaf.order();
    int place = leaf.find(arena, order, key);
    return place >= 0 && visible(leaf.reference(order, place), sequenceMax, found);
  }

  /// Points `found` at a key's newest version up to `sequenceMax`, and returns false if there is
  /// none. `newest` is the arena address at which the key's chain of versions begins.
  boolean visible(int newest, long sequenceMax, Entry found) {
    int reference = newest;
    while (reference != Arena.NONE) {
      byte[] chunk = arena.chunk(reference);
      int at = Arena.at(reference);
      long tag = Arena.tag(chunk, at);
      if (Entry.sequence(tag) <= sequenceMax) {
        int keyLength = Arena.keyLength(chunk, at);
        int keyAt = Arena.keyAt(at);
        found.at(
            tag, chunk, keyAt, keyLength, chunk, keyAt + keyLength, Arena.valueLength(chunk, at));
        return true;
      }
      reference = Arena.older(chunk, at);
    }
    return false;
  }

  /// Returns a cursor over the newest version of each key that is not newer than `sequenceMax`.
  public EntryCursor cursor(Span span, long sequenceMax) {
    return new MemtableCursor(this, arena, span, sequenceMax);
  }

  Node root() {
    return root;
  }

  /// Returns the estimated memory of the records and the tree, or 0 before the first write.
  public long bytes() {
    return bytes;
  }
}
