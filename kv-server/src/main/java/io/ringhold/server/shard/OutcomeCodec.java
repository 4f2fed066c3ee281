package io.ringhold.server.shard;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes the outcomes of applied writes, which a shard keeps for retries.
final class OutcomeCodec {
  private static final byte WRITTEN = 1;
  private static final byte CONDITION_FAILED = 2;
  private static final byte WRITTEN_WITH_NUMBER = 3;
  private static final int RECEIPT_BYTES = Integer.BYTES + 2 * Long.BYTES;

  private OutcomeCodec() {}

  static byte[] encode(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written(var receipt, var firstVersion, var existed, var number, var _) -> {
        int numberBytes = number == 0 ? 0 : Long.BYTES;
        byte[] bytes =
            new byte[1 + RECEIPT_BYTES + Long.BYTES + Short.BYTES + existed.size() + numberBytes];
        ByteBuffer out = begin(bytes, number == 0 ? WRITTEN : WRITTEN_WITH_NUMBER, receipt);
        out.putLong(firstVersion).putShort((short) existed.size());
        existed.forEach(e -> out.put((byte) (e ? 1 : 0)));
        if (number != 0) {
          out.putLong(number);
        }
        yield bytes;
      }
      case Outcome.ConditionFailed(var receipt, var operation, var currentVersion) -> {
        byte[] bytes = new byte[1 + RECEIPT_BYTES + Short.BYTES + Long.BYTES];
        begin(bytes, CONDITION_FAILED, receipt).putShort((short) operation).putLong(currentVersion);
        yield bytes;
      }
      case Outcome.SessionExpired _,
          Outcome.ClockAhead _,
          Outcome.Replied _,
          Outcome.Marked _,
          Outcome.Fenced _,
          Outcome.Refused _,
          Outcome.Indeterminate _ ->
          throw new IllegalArgumentException("not remembered: " + outcome);
    };
  }

  private static ByteBuffer begin(byte[] bytes, byte kind, Receipt receipt) {
    ByteBuffer out = ByteBuffer.wrap(bytes).put(kind);
    return out.putInt(receipt.shard()).putLong(receipt.term()).putLong(receipt.index());
  }

  static Outcome decode(ByteBuffer in) {
    byte kind = in.get();
    Receipt receipt = new Receipt(in.getInt(), in.getLong(), in.getLong());
    return switch (kind) {
      case WRITTEN, WRITTEN_WITH_NUMBER -> {
        long firstVersion = in.getLong();
        int count = in.getShort();
        List<Boolean> existed = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          existed.add(in.get() != 0);
        }
        yield new Outcome.Written(
            receipt, firstVersion, existed, kind == WRITTEN ? 0 : in.getLong());
      }
      case CONDITION_FAILED -> new Outcome.ConditionFailed(receipt, in.getShort(), in.getLong());
      default -> throw new IllegalArgumentException("unknown outcome kind " + kind);
    };
  }
}
