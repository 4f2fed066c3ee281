package io.ringhold.txn;

import static io.ringhold.txn.Examples.A;
import static io.ringhold.txn.Examples.ABORTED;
import static io.ringhold.txn.Examples.B;
import static io.ringhold.txn.Examples.C;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Logs and stores hold these bytes. If a change moves one, it needs a new format.
class TxnCodecTest {
  private static final Attempt ATTEMPT = new Attempt(new TxnId(5, C, 6), A, 7, 8);
  private static final Bytes X = Bytes.utf8("x");
  private static final TxnWriteResult WRITTEN = new TxnWriteResult(9, true, Value.NEVER, 12);
  private static final TxnAnswer LOST = new TxnAnswer.Committed(10, null);
  private static final TxnRow.Decision DECISION =
      new TxnRow.Decision(ATTEMPT, LOST, Map.of(A, WRITTEN), List.of(B), 11);

  private static final String ID = "8000000000000005 00000001 63 0000000000000006";
  private static final String CALL = "0000000000000007 00000008";
  private static final String HEAD = ID + CALL + "00000000 00000001 61";
  private static final String WROTE = "0000000000000009 01 7fffffffffffffff 000000000000000c";
  private static final String DECIDED =
      "01 000000000000000a 00  00000001 00000000"
          + WROTE
          + "00000001 00000001 00000001 62  000000000000000b";

  @Test
  void commands() {
    var txn =
        new Txn(
            List.of(
                new TxnCondition.IfVersion(B, 1),
                new TxnCondition.IfAbsent(A),
                new TxnCondition.IfValue(B, X),
                new TxnCondition.IfHeld(A, 2)),
            List.of(B),
            List.of(new TxnWrite.Put(B, X, 3), new TxnWrite.Delete(A)));
    String work =
        """
        00000004  00000001 00000001 62 01 0000000000000001  00000000 02
                  00000001 03 00000001 78  00000000 04 0000000000000002
        00000001  00000001
        00000002  00000001 01 00000001 78 0000000000000003  00000000 02
        """;
    var failed = new TxnAnswer.Failed(B, TxnAnswer.Failed.ENDS_A_LEASE, 4);

    assertStored(new TxnLogCommand.Commit(ATTEMPT, txn), "01" + work);
    assertStored(new TxnLogCommand.Prepare(ATTEMPT, txn), "02" + work);
    assertStored(
        new TxnLogCommand.Decide(ATTEMPT, failed, List.of(A, B)),
        "03  02 00000001 00000001 62 ffffffff 0000000000000004  00000002 00000000 00000001");
    assertStored(new TxnLogCommand.Abort(ATTEMPT), "04");
    assertStored(new TxnLogCommand.Resolve(ATTEMPT, List.of(A), ABORTED), "05 00000001 00000000");
    assertStored(
        new TxnLogCommand.Resolve(ATTEMPT, List.of(A), new IntentResolution.Committed(10)),
        "06 00000001 00000000 000000000000000a");
    assertStored(new TxnLogCommand.Settle(ATTEMPT), "07");
    assertStored(new TxnLogCommand.Register(ATTEMPT, X), "0a 00000001 78");
    assertStored(
        new TxnLogCommand.PrepareAndDecide(
            ATTEMPT, txn, new TxnAnswer.Committed(10, null), 3, List.of(B)),
        "08" + work + "000000000000000a 00  0000000000000003  00000001 00000001");
    assertStored(
        new TxnLogCommand.Check(ATTEMPT, List.of(new TxnCondition.IfCount(A, X, 2))),
        "09 00000001  00000000 05 00000001 78 00000002");
  }

  @Test
  void edits() {
    Map.<TxnWrite, String>of(
            new TxnWrite.Increment(A, -1, 3), "03 ffffffffffffffff 0000000000000003",
            new TxnWrite.SetTtl(A, 3), "04 0000000000000003",
            new TxnWrite.SetValue(A, X), "05 00000001 78",
            new TxnWrite.Edited(A, X, 1, 2, 3),
                "06 00000001 78 0000000000000001 0000000000000002 0000000000000003")
        .forEach((write, golden) ->
            assertStored(
                new TxnLogCommand.Prepare(ATTEMPT, new Txn(List.of(), List.of(), List.of(write))),
                "02 00000000 00000000 00000001 00000000" + golden));
  }

  @Test
  void replies() {
    assertStored(
        new TxnReply.Voted(new TxnAnswer.Committed(10, Map.of(B, new Value(X, 1, 2)))),
        """
        01  01 000000000000000a 01
        00000001  00000000 00000001 62  00000001 78 0000000000000001 0000000000000002
        """);
    assertStored(
        new TxnReply.Blocked(List.of(new LockHolder(ATTEMPT, List.of(A)))),
        "02 00000001" + HEAD + "00000001 00000000");
    assertStored(new TxnReply.Decided(DECISION), "03" + HEAD + DECIDED);
    assertStored(new TxnReply.Aborted(), "04");
    assertStored(new TxnReply.Done(Map.of(B, WRITTEN)), "05 00000001 00000000 00000001 62" + WROTE);
    assertStored(new TxnReply.Refused(TxnFailureReason.DEADLINE), "06 00");
    assertStored(new TxnReply.Refused(TxnFailureReason.FULL), "06 01");
    assertStored(new TxnReply.Refused(TxnFailureReason.TOO_LARGE), "06 02");
    assertStored(new TxnReply.Refused(TxnFailureReason.FORGOTTEN), "06 03");
    assertStored(new TxnReply.Refused(TxnFailureReason.ANSWER_LOST), "06 04");
    assertStored(new TxnReply.Elsewhere(), "07");
    assertStored(new TxnReply.Silent(), "08");
    assertStored(new TxnReply.Registered(ATTEMPT.txn()), "09" + ID);
    assertThat(TxnCodec.REASONS).containsExactlyInAnyOrder(TxnFailureReason.values());
  }

  @Test
  void rows() {
    String atA = ID + "01" + CALL + "61";
    String atB = ID + "01" + CALL + "62";
    String times = "0000000000000001 0000000000000002 0000000000000003";

    assertStored(
        new TxnRow.Claim(ATTEMPT, B, true, 1), atB, "01 00000001 00000001 61 01 0000000000000001");
    assertStored(new TxnRow.Intent(ATTEMPT, A, null, 1, 2, 3), atA, "02 00000000 00" + times);
    assertStored(
        new TxnRow.Intent(ATTEMPT, B, new TxnWrite.Put(B, X, 0), 1, 2, 3),
        atB,
        "02 00000001 00000001 61  01 00000000 01 00000001 78 0000000000000000" + times);
    assertStored(new TxnRow.Ended(ATTEMPT, A, null), atA, "03 00000000 00");
    assertStored(new TxnRow.Ended(ATTEMPT, A, WRITTEN), atA, "03 00000000 01" + WROTE);
    assertStored(DECISION, ID + "00 61", "04" + CALL + DECIDED);
  }

  @Test
  void namesSortByTheirSignedIssueTime() {
    Bytes high = hex("ffff");
    List<Bytes> ascending = new ArrayList<>();
    for (long ms : new long[] {Long.MIN_VALUE, -1, 0, 1, 255, 256, Long.MAX_VALUE}) {
      ascending.add(TxnCodec.firstName(ms));
      ascending.add(
          TxnCodec.name(new TxnRow.Name(new TxnId(ms, Bytes.EMPTY, 0), Bytes.EMPTY, null)));
      ascending.add(
          TxnCodec.name(TxnRow.Name.of(new Attempt(new TxnId(ms, high, -1), A, -1, 0), high)));
    }
    assertThat(ascending).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void theOrderOfAMapDoesNotMatter() {
    var map = new TreeMap<>(Map.of(A, WRITTEN, B, new TxnWriteResult(1, false, 2)));

    assertThat(TxnCodec.encode(new TxnReply.Done(map.descendingMap())))
        .isEqualTo(TxnCodec.encode(new TxnReply.Done(map)));
  }

  @Test
  void theLargestTransactionHoldsEachKeyOnce() {
    List<Bytes> keys =
        IntStream.range(0, 1_000).mapToObj(i -> Bytes.utf8("%03000d".formatted(i))).toList();
    Bytes value = Bytes.wrap(new byte[145]);
    var txn =
        new Txn(
            IntStream.range(0, 2_000)
                .<TxnCondition>mapToObj(i -> new TxnCondition.IfVersion(keys.get(i / 2), i))
                .toList(),
            keys,
            keys.stream().<TxnWrite>map(key -> new TxnWrite.Put(key, value, 0)).toList());
    var found = new TreeMap<Bytes, Value>();
    keys.forEach(key -> found.put(key, new Value(value, 1, Value.NEVER)));
    var decide = new TxnLogCommand.Decide(ATTEMPT, new TxnAnswer.Committed(1, found), keys);

    for (TxnLogCommand command : List.of(new TxnLogCommand.Commit(ATTEMPT, txn), decide)) {
      Bytes encoded = TxnCodec.encode(command);
      assertThat(encoded.length()).isLessThan((3 << 20) + (64 << 10));
      assertThat(TxnCodec.command(encoded)).isEqualTo(command);
    }
  }

  @Test
  void whatNoEncoderWritesIsRefused() {
    Bytes decision = hex(ID + "00 61");
    Bytes lock = hex(ID + "01" + CALL + "61");

    assertBad(TxnCodec::command, hex(HEAD + "08"));
    assertBad(TxnCodec::command, hex(HEAD + "01 00000000 00000000 00000000"));
    assertBad(TxnCodec::command, hex(HEAD + "01 00000001 00000000 05 00000000 00000000"));
    assertBad(TxnCodec::command, hex(HEAD + "01 00000000 00000000 00000001 00000000 07"));
    assertBad(TxnCodec::command, hex(HEAD + "05 00000001 00000002 00000001 62"));
    assertBad(TxnCodec::reply, hex("09"));
    assertBad(TxnCodec::reply, hex("01 03"));
    assertBad(TxnCodec::reply, hex("06 05"));
    assertBad(TxnCodec::reply, hex("05 00000002 00000000 00000000" + WROTE + "00000000" + WROTE));
    assertBad(TxnCodec::keyIn, hex(ID + "02 61"));
    assertBad(TxnCodec::keyIn, hex(ID + "01 61"));
    assertBad(value -> TxnCodec.row(decision, value), hex("03" + CALL + DECIDED));
    assertBad(value -> TxnCodec.row(lock, value), hex("04 00000000 00"));
  }

  @Test
  void aLengthIsCheckedBeforeAnythingIsAllocated() {
    for (String length : List.of("7fffffff", "ffffffff")) {
      assertBad(TxnCodec::keyIn, hex("8000000000000005" + length));
      assertBad(TxnCodec::command, hex(HEAD + "05" + length));
      assertBad(TxnCodec::reply, hex("05" + length));
    }
  }

  private static void assertStored(TxnLogCommand command, String behindTheAttempt) {
    assertStored(command, TxnCodec.encode(command), HEAD + behindTheAttempt, TxnCodec::command);
  }

  private static void assertStored(TxnReply reply, String golden) {
    assertStored(reply, TxnCodec.encode(reply), golden, TxnCodec::reply);
  }

  private static void assertStored(TxnRow row, String name, String value) {
    assertThat(TxnCodec.name(row.name())).isEqualTo(hex(name));
    assertThat(TxnCodec.keyIn(hex(name))).isEqualTo(row.key());
    assertStored(row, TxnCodec.encode(row), value, bytes -> TxnCodec.row(hex(name), bytes));
  }

  /// It has these bytes and comes back from them, and from no fewer or more.
  private static void assertStored(
      Object thing, Bytes encoded, String golden, Function<Bytes, Object> decode) {
    assertThat(HexFormat.of().formatHex(encoded.array())).isEqualToIgnoringWhitespace(golden);
    assertThat(decode.apply(hex(golden))).isEqualTo(thing);
    for (int length = 0; length < encoded.length(); length++) {
      assertBad(decode, encoded.slice(0, length));
    }
    assertBad(decode, encoded.next());
  }

  private static void assertBad(Function<Bytes, Object> decode, Bytes bytes) {
    assertThatIllegalArgumentException().isThrownBy(() -> decode.apply(bytes));
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits.replaceAll("\\s", "")));
  }
}
