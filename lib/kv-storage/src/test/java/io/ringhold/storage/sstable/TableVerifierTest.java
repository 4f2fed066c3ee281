package io.ringhold.storage.sstable;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TableVerifierTest {
  private static final Path DIRECTORY = Path.of("/tables");
  private static final Path PATH = DIRECTORY.resolve(TableInfo.fileName(1));
  private static final TableId ID = new TableId(1, 2);

  private final MemoryFileSystem files = new MemoryFileSystem();
  private byte[] written;

  /// The table has raw and compressed blocks.
  @BeforeEach
  void write() throws IOException {
    files.createDirectories(DIRECTORY);
    var random = new Random(1);
    try (var writer = new TableWriter(files, DIRECTORY, 1, ID, 100, true)) {
      var entry = new Entry();
      for (int i = 0; i < 12; i++) {
        byte[] key = Bytes.utf8("key" + (10 + i)).array();
        byte[] value = new byte[60];
        if (i < 6) {
          random.nextBytes(value);
        }
        entry.at(Entry.put(i + 1), key, 0, key.length, value, 0, value.length);
        writer.add(entry);
      }
      var _ = writer.finish(0);
    }
    written = files.bytes(PATH).clone();
  }

  @Test
  void anIntactTablePassesInPiecesOfEverySize() throws IOException {
    for (int pieceBytes = 1; pieceBytes <= written.length; pieceBytes++) {
      verify(written, pieceBytes);
    }
  }

  /// The file was intact when the verifier read its index, so only the bytes that pass can tell.
  @Test
  void everyFlippedByteIsFoundInThePieces() {
    for (int at = 0; at < written.length; at++) {
      byte[] damaged = written.clone();
      damaged[at] ^= (byte) (1 << at % 8);
      assertRefused(damaged, at);
    }
  }

  @Test
  void everyFlippedByteIsFoundInTheFile() throws IOException {
    for (int at = 0; at < written.length; at++) {
      byte[] damaged = written.clone();
      damaged[at] ^= (byte) (1 << at % 8);
      files.overwrite(PATH, damaged);
      assertRefused(damaged, at);
    }
  }

  @Test
  void everyZeroedBeginningIsFound() {
    for (int end = 1; end <= written.length; end++) {
      byte[] damaged = written.clone();
      Arrays.fill(damaged, 0, end, (byte) 0);
      assertRefused(damaged, end);
    }
  }

  @Test
  void everyCutIsFound() throws IOException {
    for (int length = 0; length < written.length; length++) {
      byte[] cut = Arrays.copyOf(written, length);
      files.overwrite(PATH, cut);
      assertRefused(cut, length);
    }
  }

  @Test
  void anotherTableIsRefused() throws IOException {
    try (var file = files.open(PATH)) {
      assertThatThrownBy(() -> TableVerifier.of(PATH, file, new TableId(1, 3).uuid()))
          .hasMessageContaining("another table");
    }
  }

  private void assertRefused(byte[] sent, int at) {
    assertThatThrownBy(() -> verify(sent, 1 + at % 200), "byte %d", at)
        .isInstanceOf(CorruptFileException.class);
  }

  private void verify(byte[] sent, int pieceBytes) throws IOException {
    try (var file = files.open(PATH)) {
      var verifier = TableVerifier.of(PATH, file, ID.uuid());
      for (int at = 0; at < sent.length; at += pieceBytes) {
        verifier.update(Arrays.copyOfRange(sent, at, Math.min(sent.length, at + pieceBytes)));
      }
    }
  }
}
