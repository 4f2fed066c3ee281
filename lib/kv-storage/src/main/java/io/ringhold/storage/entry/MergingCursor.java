package io.ringhold.storage.entry;

import java.io.IOException;
import java.util.List;

/// Merges sorted cursors into one, which returns only the newest version of each key.
///
/// It is a tournament tree of losers (Knuth, TAOCP 5.4.1), with one comparison per level and entry.
/// Keys are compared by their eight bytes after the prefix that the winner shares with its
/// neighbours. A key without that prefix comes after all keys that have it.
public final class MergingCursor extends EntryCursor {
  private static final byte[] NONE = new byte[0];

  /// Keys are first compared by the eight bytes after their shared prefix. A prefix shorter than
  /// this is not skipped, because the first eight bytes then still tell most keys apart.
  private static final int PREFIX_MIN = 4;

  private final EntryCursor[] sources;
  private final boolean ascending;
  private final long[] heads;

  /// Keys are first compared by the eight bytes after a shared prefix. This value stands in for
  /// those bytes in keys without the prefix. It sorts last, and other keys may have it too.
  private final long farHead;

  private final boolean[] ended;

  /// The tournament tree of source indexes: the winner at 0, and at `i` the loser of that node. The
  /// parent of `i` is `i / 2`, and the sources are implicit leaves after the end of the array.
  private final int[] tree;

  private byte[] prefix = NONE;
  private int prefixLength;
  private boolean begun;

  private MergingCursor(EntryCursor[] sources, boolean ascending) {
    this.sources = sources;
    this.ascending = ascending;
    heads = new long[sources.length];
    farHead = ascending ? -1 : 0;
    ended = new boolean[sources.length];
    tree = new int[sources.length];
  }

  public static EntryCursor of(List<EntryCursor> sources, Span.Way way) {
    return switch (sources.size()) {
      case 0 -> nothing();
      case 1 -> sources.getFirst();
      default -> new MergingCursor(sources.toArray(EntryCursor[]::new), way == Span.Way.ASCENDING);
    };
  }

  @Override
  public boolean next() throws IOException {
    if (!begun) {
      begun = true;
      for (int i = 0; i < sources.length; i++) {
        advance(i);
      }
      tree[0] = play(1);
    } else if (!ended[tree[0]]) {
      long head = heads[tree[0]];
      do {
        advance(tree[0]);
        replay(tree[0]);
      } while (!ended[tree[0]] && heads[tree[0]] == head && sources[tree[0]].hasKeyOf(this));
    }
    if (ended[tree[0]]) {
      return false;
    }
    EntryCursor winner = sources[tree[0]];
    if (heads[tree[0]] == farHead || prefixLengthOf(winner) > prefixLength) {
      moveTo(winner);
    }
    at(winner);
    return true;
  }

  private void advance(int source) throws IOException {
    if (sources[source].next()) {
      heads[source] = headOf(sources[source]);
    } else {
      ended[source] = true;
    }
  }

  private long headOf(Entry source) {
    return prefixLength == 0 || source.startsWith(prefix, prefixLength)
        ? source.head(prefixLength)
        : farHead;
  }

  private static int prefixLengthOf(EntryCursor source) {
    int length = source.prefixLength();
    return length < PREFIX_MIN ? 0 : length;
  }

  /// Makes the key prefix of the winning source's block the one that comparisons skip, and
  /// recomputes the eight bytes by which each source's key is compared.
  private void moveTo(EntryCursor winner) {
    prefixLength = prefixLengthOf(winner);
    if (prefix.length < prefixLength) {
      prefix = new byte[prefixLength];
    }
    System.arraycopy(winner.keyBytes(), winner.keyAt(), prefix, 0, prefixLength);
    for (int i = 0; i < sources.length; i++) {
      if (!ended[i]) {
        heads[i] = headOf(sources[i]);
      }
    }
  }

  /// Builds the tournament tree below a node, and returns the source that wins there.
  private int play(int place) {
    if (place >= sources.length) {
      return place - sources.length;
    }
    int left = play(2 * place);
    int right = play(2 * place + 1);
    boolean leftWins = beats(left, right);
    tree[place] = leftWins ? right : left;
    return leftWins ? left : right;
  }

  /// Updates the tournament tree on the path from a source that has advanced to the root.
  private void replay(int moved) {
    int winner = moved;
    for (int place = (moved + sources.length) / 2; place > 0; place /= 2) {
      if (beats(tree[place], winner)) {
        int loser = winner;
        winner = tree[place];
        tree[place] = loser;
      }
    }
    tree[0] = winner;
  }

  private boolean beats(int a, int b) {
    if (ended[a] || ended[b]) {
      return !ended[a];
    }
    int order = Long.compareUnsigned(heads[a], heads[b]);
    if (order == 0) {
      order = sources[a].compareKey(sources[b]);
    }
    if (order == 0) {
      return sources[a].sequence() > sources[b].sequence();
    }
    return ascending == order < 0;
  }
}
