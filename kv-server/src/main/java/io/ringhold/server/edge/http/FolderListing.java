package io.ringhold.server.edge.http;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.UserEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a directory-style listing of a key prefix. Keys that are equal up to the next `/` or
/// `:` form one folder. It first reads a bounded part of each folder, and [#readOn] the rest.
///
/// @param resume the start of the next page; null after the last one
record FolderListing(List<Child> children, @Nullable Bytes resume) {
  static final int CHILDREN = 20;
  static final int FOLDER_ROWS = 1_000;

  sealed interface Child {}

  /// @param bytes the size of the key and its values
  record Key(Bytes key, long bytes, long expiresAtMs, boolean leased) implements Child {}

  /// @param rest the start of the keys that the size does not cover; null if it covers all
  record Folder(Bytes prefix, KeyspaceSize size, @Nullable Bytes rest) implements Child {}

  interface Pages {
    PagedScan.Page read(Bytes from, int rows);
  }

  static FolderListing read(Bytes prefix, Bytes start, Pages pages) {
    List<Child> children = new ArrayList<>();
    PagedScan.Page page = pages.read(start, CHILDREN + 1);
    Bytes readOn = Bytes.EMPTY; // the last folder that has had its second read
    while (true) {
      for (UserEntry entry : page.entries()) {
        if (!add(children, prefix, entry)) {
          return new FolderListing(children, entry.key());
        }
      }
      if (!(page.resume() instanceof Bytes resume)) {
        return new FolderListing(children, null);
      }
      try {
        if (children.getLast() instanceof Folder open && !open.prefix().equals(readOn)) {
          readOn = open.prefix();
          page = pages.read(resume, FOLDER_ROWS);
        } else {
          page = pages.read(leaveFolder(children, resume), CHILDREN + 1);
        }
      } catch (Failure _) {
        // A partial page lets a user with a small quota progress. The next call meets the failure.
        return new FolderListing(children, leaveFolder(children, resume));
      }
    }
  }

  /// Whether the size of each folder covers all of its keys.
  boolean isComplete() {
    return children.stream().noneMatch(one -> one instanceof Folder open && open.rest() != null);
  }

  /// Adds one more page of keys to the size of the first folder that is incomplete.
  FolderListing readOn(Pages pages) {
    List<Child> more = new ArrayList<>(children);
    for (int i = 0; i < more.size(); i++) {
      if (more.get(i) instanceof Folder(var prefix, var size, Bytes rest) && rest != null) {
        PagedScan.Page page = pages.read(rest, FOLDER_ROWS);
        KeyspaceSize sum =
            page.entries().stream()
                .filter(entry -> entry.key().startsWith(prefix))
                .map(FolderListing::size)
                .reduce(size, KeyspaceSize::plus);
        Bytes left = page.resume() instanceof Bytes next && next.startsWith(prefix) ? next : null;
        more.set(i, new Folder(prefix, sum, left));
        break;
      }
    }
    return new FolderListing(more, resume);
  }

  /// Adds an entry to the listing, as a key or to its folder. Returns false if the page is full.
  private static boolean add(List<Child> children, Bytes prefix, UserEntry entry) {
    KeyspaceSize size = size(entry);
    if (!children.isEmpty()
        && children.getLast() instanceof Folder open
        && entry.key().startsWith(open.prefix())) {
      children.set(children.size() - 1, new Folder(open.prefix(), open.size().plus(size), null));
      return true;
    }
    return children.size() < CHILDREN
        && children.add(
            folderOf(entry.key(), prefix) instanceof Bytes folder
                ? new Folder(folder, size, null)
                : new Key(entry.key(), size.bytes(), entry.expiresAtMs(), entry.leased()));
  }

  /// Returns the start key of the next read. If the last child is a folder, this marks the folder
  /// incomplete and skips its remaining keys.
  private static Bytes leaveFolder(List<Child> children, Bytes resume) {
    if (!(children.getLast() instanceof Folder open)) {
      return resume;
    }
    children.set(children.size() - 1, new Folder(open.prefix(), open.size(), resume));
    return requireNonNull(open.prefix().successorOfPrefix());
  }

  private static @Nullable Bytes folderOf(Bytes key, Bytes prefix) {
    for (int i = prefix.length(); i < key.length(); i++) {
      if (key.at(i) == '/' || key.at(i) == ':') {
        Bytes folder = key.slice(0, i + 1);
        return folder.text() == null ? null : folder; // in a binary key the byte means nothing
      }
    }
    return null;
  }

  static KeyspaceSize size(UserEntry entry) {
    long siblings = entry.siblings().stream().mapToLong(Bytes::length).sum();
    return new KeyspaceSize(siblings + entry.key().length() + entry.value().length(), 1);
  }
}
