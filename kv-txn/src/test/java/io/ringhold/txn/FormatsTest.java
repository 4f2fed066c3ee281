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
class FormatsTest {
  private static final Attempt ATTEMPT = new Attempt(new TxnId(5, C, 6), A, 7, 8);
  private static final Bytes X = Bytes.utf8("x");
  private static final Written WRITTEN = new Written(9, true, Value.NEVER, 12);
  private static final Answer LOST = new Answer.Committed(10, null);
  private static final Row.Decision DECISION =
      new Row.Decision(ATTEMPT, LOST, Map.of(A, WRITTEN), List.of(B), 11);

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
                new Condition.IfVersion(B, 1),
                new Condition.IfAbsent(A),
                new Condition.IfValue(B, X),
                new Condition.IfHeld(A, 2)),
            List.of(B),
            List.of(new Write.Put(B, X, 3), new Write.Delete(A)));
    String work =
        """
        00000004  00000001 00000001 62 01 0000000000000001  00000000 02
                  00000001 03 00000001 78  00000000 04 0000000000000002
        00000001  00000001
        00000002  00000001 01 00000001 78 0000000000000003  00000000 02
        """;
    var failed = new Answer.Failed(B, Answer.Failed.ENDS_A_LEASE, 4);

    assertStored(new Command.Commit(ATTEMPT, txn), "01" + work);
    assertStored(new Command.Prepare(ATTEMPT, txn), "02" + work);
    assertStored(
        new Command.Decide(ATTEMPT, failed, List.of(A, B)),
        "03  02 00000001 00000001 62 ffffffff 0000000000000004  00000002 00000000 00000001");
    assertStored(new Command.Abort(ATTEMPT), "04");
    assertStored(new Command.Resolve(ATTEMPT, List.of(A), ABORTED), "05 00000001 00000000");
    assertStored(
        new Command.Resolve(ATTEMPT, List.of(A), new Fate.Committed(10)),
        "06 00000001 00000000 000000000000000a");
    assertStored(new Command.Settle(ATTEMPT), "07");
    assertStored(
        new Command.PrepareAndDecide(ATTEMPT, txn, new Answer.Committed(10, null), 3, List.of(B)),
        "08" + work + "000000000000000a 00  0000000000000003  00000001 00000001");
    assertStored(
        new Command.Check(ATTEMPT, List.of(new Condition.IfCount(A, X, 2))),
        "09 00000001  00000000 05 00000001 78 00000002");
  }

  @Test
  void edits() {
    Map.<Write, String>of(
            new Write.Increment(A, -1, 3), "03 ffffffffffffffff 0000000000000003",
            new Write.SetTtl(A, 3), "04 0000000000000003",
            new Write.SetValue(A, X), "05 00000001 78",
            new Write.Edited(A, X, 1, 2, 3),
                "06 00000001 78 0000000000000001 0000000000000002 0000000000000003")
        .forEach((write, golden) ->
            assertStored(
                new Command.Prepare(ATTEMPT, new Txn(List.of(), List.of(), List.of(write))),
                "02 00000000 00000000 00000001 00000000" + golden));
  }

  @Test
  void replies() {
    assertStored(
        new Reply.Voted(new Answer.Committed(10, Map.of(B, new Value(X, 1, 2)))),
        """
        01  01 000000000000000a 01
        00000001  00000000 00000001 62  00000001 78 0000000000000001 0000000000000002
        """);
    assertStored(
        new Reply.Blocked(List.of(new Holder(ATTEMPT, List.of(A)))),
        "02 00000001" + HEAD + "00000001 00000000");
    assertStored(new Reply.Decided(DECISION), "03" + HEAD + DECIDED);
    assertStored(new Reply.Aborted(), "04");
    assertStored(new Reply.Done(Map.of(B, WRITTEN)), "05 00000001 00000000 00000001 62" + WROTE);
    assertStored(new Reply.Refused(Reason.DEADLINE), "06 00");
    assertStored(new Reply.Refused(Reason.FULL), "06 01");
    assertStored(new Reply.Refused(Reason.TOO_LARGE), "06 02");
    assertStored(new Reply.Refused(Reason.FORGOTTEN), "06 03");
    assertStored(new Reply.Refused(Reason.ANSWER_LOST), "06 04");
    assertStored(new Reply.Elsewhere(), "07");
    assertStored(new Reply.Silent(), "08");
    assertThat(Formats.REASONS).containsExactlyInAnyOrder(Reason.values());
  }

  @Test
  void rows() {
    String atA = ID + "01" + CALL + "61";
    String atB = ID + "01" + CALL + "62";
    String times = "0000000000000001 0000000000000002 0000000000000003";

    assertStored(
        new Row.Claim(ATTEMPT, B, true, 1), atB, "01 00000001 00000001 61 01 0000000000000001");
    assertStored(new Row.Intent(ATTEMPT, A, null, 1, 2, 3), atA, "02 00000000 00" + times);
    assertStored(
        new Row.Intent(ATTEMPT, B, new Write.Put(B, X, 0), 1, 2, 3),
        atB,
        "02 00000001 00000001 61  01 00000000 01 00000001 78 0000000000000000" + times);
    assertStored(new Row.Ended(ATTEMPT, A, null), atA, "03 00000000 00");
    assertStored(new Row.Ended(ATTEMPT, A, WRITTEN), atA, "03 00000000 01" + WROTE);
    assertStored(DECISION, ID + "00 61", "04" + CALL + DECIDED);
  }

  @Test
  void namesSortByTheirSignedIssueTime() {
    Bytes high = hex("ffff");
    List<Bytes> ascending = new ArrayList<>();
    for (long ms : new long[] {Long.MIN_VALUE, -1, 0, 1, 255, 256, Long.MAX_VALUE}) {
      ascending.add(Formats.firstName(ms));
      ascending.add(Formats.name(new Row.Name(new TxnId(ms, Bytes.EMPTY, 0), Bytes.EMPTY, null)));
      ascending.add(
          Formats.name(Row.Name.of(new Attempt(new TxnId(ms, high, -1), A, -1, 0), high)));
    }
    assertThat(ascending).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void theOrderOfAMapDoesNotMatter() {
    var map = new TreeMap<>(Map.of(A, WRITTEN, B, new Written(1, false, 2)));

    assertThat(Formats.encode(new Reply.Done(map.descendingMap())))
        .isEqualTo(Formats.encode(new Reply.Done(map)));
  }

  @Test
  void theLargestTransactionHoldsEachKeyOnce() {
    List<Bytes> keys =
        IntStream.range(0, 1_000).mapToObj(i -> Bytes.utf8("%03000d".formatted(i))).toList();
    Bytes value = Bytes.wrap(new byte[145]);
    var txn =
        new Txn(
            IntStream.range(0, 2_000)
                .<Condition>mapToObj(i -> new Condition.IfVersion(keys.get(i / 2), i))
                .toList(),
            keys,
            keys.stream().<Write>map(key -> new Write.Put(key, value, 0)).toList());
    var found = new TreeMap<Bytes, Value>();
    keys.forEach(key -> found.put(key, new Value(value, 1, Value.NEVER)));
    var decide = new Command.Decide(ATTEMPT, new Answer.Committed(1, found), keys);

    for (Command command : List.of(new Command.Commit(ATTEMPT, txn), decide)) {
      Bytes encoded = Formats.encode(command);
      assertThat(encoded.length()).isLessThan((3 << 20) + (64 << 10));
      assertThat(Formats.command(encoded)).isEqualTo(command);
    }
  }

  @Test
  void whatNoEncoderWritesIsRefused() {
    Bytes decision = hex(ID + "00 61");
    Bytes lock = hex(ID + "01" + CALL + "61");

    assertBad(Formats::command, hex(HEAD + "08"));
    assertBad(Formats::command, hex(HEAD + "01 00000000 00000000 00000000"));
    assertBad(Formats::command, hex(HEAD + "01 00000001 00000000 05 00000000 00000000"));
    assertBad(Formats::command, hex(HEAD + "01 00000000 00000000 00000001 00000000 07"));
    assertBad(Formats::command, hex(HEAD + "05 00000001 00000002 00000001 62"));
    assertBad(Formats::reply, hex("09"));
    assertBad(Formats::reply, hex("01 03"));
    assertBad(Formats::reply, hex("06 05"));
    assertBad(Formats::reply, hex("05 00000002 00000000 00000000" + WROTE + "00000000" + WROTE));
    assertBad(Formats::keyIn, hex(ID + "02 61"));
    assertBad(Formats::keyIn, hex(ID + "01 61"));
    assertBad(value -> Formats.row(decision, value), hex("03" + CALL + DECIDED));
    assertBad(value -> Formats.row(lock, value), hex("04 00000000 00"));
  }

  @Test
  void aLengthIsCheckedBeforeAnythingIsAllocated() {
    for (String length : List.of("7fffffff", "ffffffff")) {
      assertBad(Formats::keyIn, hex("8000000000000005" + length));
      assertBad(Formats::command, hex(HEAD + "05" + length));
      assertBad(Formats::reply, hex("05" + length));
    }
  }

  private static void assertStored(Command command, String behindTheAttempt) {
    assertStored(command, Formats.encode(command), HEAD + behindTheAttempt, Formats::command);
  }

  private static void assertStored(Reply reply, String golden) {
    assertStored(reply, Formats.encode(reply), golden, Formats::reply);
  }

  private static void assertStored(Row row, String name, String value) {
    assertThat(Formats.name(row.name())).isEqualTo(hex(name));
    assertThat(Formats.keyIn(hex(name))).isEqualTo(row.key());
    assertStored(row, Formats.encode(row), value, bytes -> Formats.row(hex(name), bytes));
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
