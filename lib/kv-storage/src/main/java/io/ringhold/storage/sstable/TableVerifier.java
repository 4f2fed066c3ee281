package io.ringhold.storage.sstable;

import io.ringhold.storage.io.Checksum;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.ReadFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.PrimitiveIterator;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/// Verifies all checksums of an SSTable while its bytes pass by, in pieces of any size. It
/// decompresses nothing, and keeps only the offsets of the table's blocks.
///
/// The blocks, the filter, the index, the properties and the footer follow each other without gaps,
/// and each ends with its checksum. So every byte of the file is covered.
public final class TableVerifier {
  private final Path path;
  private final TableId id;
  private final PrimitiveIterator.OfLong partEnds;
  private CRC32C checksum;
  private long partAt;
  private long partEnd;
  private long at;

  private TableVerifier(Path path, TableId id, PrimitiveIterator.OfLong partEnds) {
    this.path = path;
    this.id = id;
    this.partEnds = partEnds;
    checksum = Checksum.seeded(id.high(), id.low(), 0);
    partEnd = partEnds.nextLong();
  }

  /// Reads a table's footer and index, to learn where its parts end.
  ///
  /// @throws CorruptFileException if they are damaged, or the file is not the table `expected`
  public static TableVerifier of(Path path, ReadFile file, UUID expected) throws IOException {
    var footer = OpenTable.footer(path, file);
    if (!footer.id().uuid().equals(expected)) {
      throw new CorruptFileException(path, footer.footerAt(), "another table: " + footer.id());
    }
    var ends =
        new PartReader(path, file, footer.id())
            .readRaw(
                footer.indexAt(),
                footer.indexBytes(),
                (bytes, end) -> {
                  var blockEnds = LongStream.builder();
                  BlockIndex.checkPlaces(new Block(bytes, end), footer.dataBytes(), blockEnds);
                  return blockEnds;
                });
    if (footer.filterBytes() > 0) {
      ends.add(footer.indexAt());
    }
    ends.add(footer.propertiesAt()).add(footer.footerAt()).add(footer.footerAt() + Footer.BYTES);
    return new TableVerifier(path, footer.id(), ends.build().iterator());
  }

  /// Takes the next bytes of the file. Once it has taken the last ones, all are verified.
  ///
  /// @throws CorruptFileException if a part that ends in this piece is not what was written
  public void update(byte[] piece) throws CorruptFileException {
    for (int from = 0; from < piece.length; ) {
      int length = (int) Math.min(piece.length - from, partEnd - at);
      checksum.update(piece, from, length);
      from += length;
      at += length;
      if (at == partEnd) {
        endPart();
      }
    }
  }

  private void endPart() throws CorruptFileException {
    if (!Checksum.endsWithItsChecksum(checksum)) {
      throw new CorruptFileException(path, partAt, "block checksum");
    }
    checksum = Checksum.seeded(id.high(), id.low(), at);
    partAt = at;
    partEnd = partEnds.hasNext() ? partEnds.nextLong() : Long.MAX_VALUE;
  }
}
