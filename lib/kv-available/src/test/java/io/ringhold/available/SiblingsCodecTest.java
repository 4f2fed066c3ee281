package io.ringhold.available;

import static io.ringhold.available.Trio.A;
import static io.ringhold.available.Trio.B;
import static io.ringhold.available.Trio.KEY;
import static io.ringhold.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class SiblingsCodecTest {
  private static final VersionVector VECTOR = new VersionVector(1, List.of(new Dot(B, 3)));
  private static final Siblings SIBLINGS =
      new Siblings(
          VECTOR,
          List.of(
              new Sibling.Value(new Dot(A, 1), 4, utf8("v")),
              new Sibling.Tombstone(new Dot(B, 2), 5, null, VersionVector.EMPTY),
              new Sibling.Tombstone(new Dot(B, 3), 6, utf8("e"), VersionVector.EMPTY)));

  /// Written by hand from the drawing in [SiblingsCodec], without the checksum.
  private static final String GOLDEN =
      """
      01 0000000000000001 00000001 0000000162 0000000000000001 0000000000000003 00000003
      0000000161 0000000000000001 0000000000000001 0000000000000004 00 0000000176
      0000000162 0000000000000001 0000000000000002 0000000000000005 01 0000000000000000 00000000
      0000000162 0000000000000001 0000000000000003 0000000000000006 02 0000000165
      0000000000000000 00000000
      """;

  private final byte[] body = HexFormat.of().parseHex(GOLDEN.replaceAll("\\s", ""));

  @Test
  void theFormatStays() {
    assertThat(SiblingsCodec.encode(KEY, SIBLINGS)).isEqualTo(withChecksum(body));
    assertThat(SiblingsCodec.decode(KEY, withChecksum(body))).isEqualTo(SIBLINGS);
  }

  @Test
  void damageAndOtherKeysAreRefused() {
    byte[] good = withChecksum(body);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SiblingsCodec.decode(utf8("other"), good));
    for (int at = 0; at < good.length; at++) {
      byte[] flipped = changed(good, at, good[at] ^ 1);
      byte[] cut = Arrays.copyOf(good, at);
      assertThatIllegalArgumentException().isThrownBy(() -> SiblingsCodec.decode(KEY, flipped));
      assertThatIllegalArgumentException().isThrownBy(() -> SiblingsCodec.decode(KEY, cut));
    }
  }

  @Test
  void nonsenseWithARightChecksumIsReadOrRefused() {
    int refused = 0;
    for (int at = 0; at < body.length; at++) {
      byte[] cut = withChecksum(Arrays.copyOf(body, at));
      assertThatIllegalArgumentException().isThrownBy(() -> SiblingsCodec.decode(KEY, cut));
      for (int value : new int[] {0, 2, 0x7f, 0xff}) {
        try {
          var _ = SiblingsCodec.decode(KEY, withChecksum(changed(body, at, value)));
        } catch (IllegalArgumentException _) {
          refused++;
        }
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void aContextOpensOnlyUnchangedAndForItsKeyAndKeyspace() {
    var contexts = new CausalContexts(new byte[] {1});
    byte[] context = contexts.seal(KEY, VECTOR);
    assertThat(contexts.open(KEY, context)).contains(VECTOR);
    assertThat(contexts.open(utf8("other"), context)).isEmpty();
    assertThat(new CausalContexts(new byte[] {2}).open(KEY, context)).isEmpty();
    for (int at = 0; at < context.length; at++) {
      assertThat(contexts.open(KEY, changed(context, at, context[at] ^ 1))).isEmpty();
      assertThat(contexts.open(KEY, Arrays.copyOf(context, at))).isEmpty();
    }
  }

  private static byte[] changed(byte[] bytes, int at, int value) {
    byte[] copy = bytes.clone();
    copy[at] = (byte) value;
    return copy;
  }

  private static byte[] withChecksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(KEY.array());
    crc.update(bytes);
    return ByteBuffer.allocate(bytes.length + 4).put(bytes).putInt((int) crc.getValue()).array();
  }

  /// Clients keep their contexts through an upgrade.
  @Test
  void everyContextIsSignedWithAPlainHmac() throws Exception {
    byte[] secret = {1};
    var contexts = new CausalContexts(secret);
    var mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(secret, "HmacSHA256"));
    for (byte name = 0; name < 2; name++) {
      byte[] context = contexts.seal(Bytes.wrap(new byte[] {name}), VersionVector.EMPTY);
      mac.update(new byte[] {0, 0, 0, 1, name});
      mac.update(context, 16, context.length - 16);
      assertThat(context).startsWith(Arrays.copyOf(mac.doFinal(), 16));
    }
  }
}
