package io.ringhold.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.UserEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FolderListingTest {
  private final NavigableSet<Bytes> keys = new TreeSet<>();
  private int rowsRead;
  private int readsLeft;

  private PagedScan.Page read(Bytes from, int rows) {
    if (readsLeft-- == 0) {
      throw Errors.overloaded("no more");
    }
    List<UserEntry> entries =
        keys.tailSet(from).stream()
            .limit(rows)
            .map(key -> new UserEntry(key, Bytes.utf8("v"), List.of(), 1, 0, false))
            .toList();
    rowsRead += entries.size();
    return new PagedScan.Page(
        entries, List.of(), entries.size() < rows ? null : entries.getLast().key().next(), "");
  }

  private List<FolderListing.Child> all(int readsPerPage) {
    List<FolderListing.Child> children = new ArrayList<>();
    for (Bytes from = Bytes.EMPTY; from != null; ) {
      readsLeft = readsPerPage;
      FolderListing level = FolderListing.read(Bytes.EMPTY, from, this::read);
      assertThat(level.children()).hasSizeLessThanOrEqualTo(FolderListing.CHILDREN);
      children.addAll(level.children());
      from = level.resume();
    }
    return children;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 1_000})
  void eachChildComesOnceAndACompleteFolderHasAllItsKeys(int readsPerPage) {
    var random = new Random(1);
    Map<Bytes, Integer> expected = new TreeMap<>();
    for (int i = 0; i < 150; i++) {
      String name = i + List.of("", "/", ":").get(i % 3);
      int below = i % 3 == 0 ? 0 : random.nextInt(1 << random.nextInt(13));
      keys.add(Bytes.utf8(name));
      IntStream.range(0, below).forEach(n -> keys.add(Bytes.utf8(name + n + "/x")));
      expected.put(Bytes.utf8(name), 1 + below);
    }
    List<Bytes> names = new ArrayList<>();
    for (FolderListing.Child child : all(readsPerPage)) {
      switch (child) {
        case FolderListing.Key key -> names.add(key.key());
        case FolderListing.Folder(var prefix, var size, var rest) -> {
          names.add(prefix);
          long has = expected.getOrDefault(prefix, 0);
          assertThat(size.keys()).isBetween(rest == null ? has : 1, has);
        }
      }
    }
    assertThat(names).containsExactlyElementsOf(expected.keySet());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 21, 1_021, 2_021, 2_022, 5_000})
  void readingOnGivesEachFolderAllItsKeysAndNoOthers(int below) {
    for (String folder : List.of("a/", "b/")) {
      IntStream.range(0, below).forEach(i -> keys.add(Bytes.utf8(folder + i)));
    }
    keys.add(Bytes.utf8("a0"));
    readsLeft = 100;

    FolderListing level = FolderListing.read(Bytes.EMPTY, Bytes.EMPTY, this::read);
    while (!level.isComplete()) {
      level = level.readOn(this::read);
    }

    assertThat(level.children())
        .map(child -> child instanceof FolderListing.Folder folder ? folder.size().keys() : 0L)
        .containsExactly((long) below, 0L, (long) below);
  }

  @Test
  void aLargeFolderIsJumpedOver() {
    IntStream.range(0, 20_000).forEach(i -> keys.add(Bytes.utf8("a/" + i)));
    keys.addAll(List.of(Bytes.utf8("b:1"), Bytes.utf8("b:2")));
    assertThat(all(1_000))
        .hasSize(2)
        .endsWith(new FolderListing.Folder(Bytes.utf8("b:"), new KeyspaceSize(8, 2), null));
    assertThat(rowsRead).isLessThan(2 * FolderListing.FOLDER_ROWS);
  }
}
