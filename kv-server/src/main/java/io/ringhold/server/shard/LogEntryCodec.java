package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.txn.TxnCodec;
import io.ringhold.txn.TxnId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Encodes and decodes a [LogEntry], as drawn in `docs/reference/formats.md`; the Raft log frames
/// and checksums them.
public final class LogEntryCodec {
  private static final byte FORMAT = 1;
  private static final byte FORMAT_THAT_LIMITS_ANSWERS = 2;
  private static final byte FORMAT_WITH_CLOCKS = 3;
  private static final byte FORMAT_OF_LEVEL_12 = 4;
  private static final byte WRITE = 1;
  private static final byte WRITE_WITH_IDENTITY = 2;
  private static final byte DIGEST_MARK = 3;
  private static final byte FENCE = 4;
  private static final byte SPLIT = 5;
  private static final byte RENEW = 6;
  private static final byte KEEP_HISTORY = 7;
  private static final byte RESERVE = 8;
  private static final byte INSTALL = 9;
  private static final byte TRANSACT = 10;
  private static final byte QUEUED = 11;
  private static final byte KEEP_KEYSPACE_HISTORY = 12;
  private static final byte WRITE_WITH_KEY = 13;
  private static final byte PUT = 0;
  private static final byte DELETE = 1;
  private static final byte INCREMENT = 32;
  private static final byte SET_TTL = 40;
  private static final byte SET_VALUE = 48;
  private static final int CONDITION_SHIFT = 1;
  private static final int CONDITION_MASK = 3;
  private static final int WITH_TTL = 8;
  private static final byte CONDITION_NONE = 0;
  private static final byte CONDITION_IF_ABSENT = 1;
  private static final byte CONDITION_IF_VERSION = 2;
  private static final byte CONDITION_ACQUIRE = 3;

  /// Marks an operation that requires a lease. The lease, its token and the operation follow.
  private static final byte IF_HELD = 16;

  private static final byte IF_HELD_ATTACH = 17;
  private static final int IDENTITY_BYTES = RequestIdentity.CLIENT_ID_BYTES + 3 * Long.BYTES;
  private static final int KEY_BYTES = RequestIdentity.Key.BYTES + 1;

  private LogEntryCodec() {}

  /// An upper bound of what a command adds to an entry, in bytes.
  public static int encodedBytesMax(Command command) {
    return switch (command) {
      case Command.DigestMark() -> 1;
      case Command.Transact(var step) -> 1 + Integer.BYTES + TxnCodec.encode(step).length();
      case Command.Queued(var id, var write) ->
          1 + 2 * Long.BYTES + Integer.BYTES + id.client().length() + encodedBytesMax(write);
      case Command.Renew renew -> leaseBytes(renew.lease());
      case Command.KeepHistory _ -> 1 + 4 * Long.BYTES;
      case Command.KeepKeyspaceHistory _ -> 1 + Integer.BYTES + 4 * Long.BYTES;
      case Command.Reserve _, Command.Install _ -> 1 + 3 * Long.BYTES;
      case Command.Fence(var _) -> 1 + Long.BYTES;
      case Command.Split split -> {
        int bytes = 1 + 4 * Long.BYTES + 2 * Integer.BYTES;
        for (Command.Voter voter : split.voters()) {
          bytes += Bytes.utf8(voter.peerId()).length() + Bytes.utf8(voter.raftAddress()).length();
          bytes += 2 * Integer.BYTES;
        }
        yield bytes;
      }
      case Command.Write(var identity, var operations) -> {
        int bytes = 1 + IDENTITY_BYTES + Integer.BYTES;
        bytes += identity == null || identity.key() == null ? 0 : KEY_BYTES;
        for (Operation operation : operations) {
          bytes += 1 + Long.BYTES + 2 * Integer.BYTES + operation.key().length();
          bytes +=
              operation.condition() instanceof Condition.IfHeld fence
                  ? leaseBytes(fence.lease())
                  : 0;
          bytes +=
              switch (operation) {
                case Operation.Put _ -> operation.valueBytes() + Long.BYTES;
                case Operation.Edit _ -> operation.valueBytes() + 2 * Long.BYTES;
                case Operation.Delete _ -> 0;
              };
        }
        yield bytes;
      }
    };
  }

  private static int leaseBytes(Bytes lease) {
    return 1 + Integer.BYTES + lease.length() + Long.BYTES;
  }

  public static byte[] encode(LogEntry entry) {
    int bytes = 1 + 4 * Long.BYTES + Integer.BYTES;
    for (Command command : entry.commands()) {
      bytes += encodedBytesMax(command);
    }
    ByteBuffer out = ByteBuffer.allocate(bytes);
    if (entry.clocks() instanceof LogEntry.Clocks(var doubtMs, var elapsedMs, var term)) {
      out.put(entry.hasRulesOfLevel12() ? FORMAT_OF_LEVEL_12 : FORMAT_WITH_CLOCKS);
      out.putLong(doubtMs).putLong(elapsedMs).putLong(term);
    } else {
      out.put(entry.limitsAnswers() ? FORMAT_THAT_LIMITS_ANSWERS : FORMAT);
    }
    out.putLong(entry.timestampMs()).putInt(entry.commands().size());
    entry.commands().forEach(command -> encode(command, out));
    return Arrays.copyOf(out.array(), out.position());
  }

  private static void encode(Command command, ByteBuffer out) {
    switch (command) {
      case Command.DigestMark() -> out.put(DIGEST_MARK);
      case Command.Transact(var step) -> putBytes(TxnCodec.encode(step), out.put(TRANSACT));
      case Command.Queued(var id, var write) -> {
        putBytes(id.client(), out.put(QUEUED).putLong(id.issuedAtMs()));
        encode(write, out.putLong(id.request()));
      }
      case Command.Renew(var lease, var token) -> {
        putBytes(lease, out.put(RENEW));
        out.putLong(token);
      }
      case Command.KeepHistory limits -> putLimits(limits, out.put(KEEP_HISTORY));
      case Command.KeepKeyspaceHistory(var keyspace, var limits) ->
          putLimits(limits, out.put(KEEP_KEYSPACE_HISTORY).putInt(keyspace));
      case Command.Reserve(var arc, var version) ->
          out.put(RESERVE).putLong(arc.start()).putLong(arc.end()).putLong(version);
      case Command.Install(var arc, var version) ->
          out.put(INSTALL).putLong(arc.start()).putLong(arc.end()).putLong(version);
      case Command.Fence(var epoch) -> out.put(FENCE).putLong(epoch);
      case Command.Split(var fence, var child, var group, var border, var voters) -> {
        out.put(SPLIT).putLong(fence).putInt(child);
        out.putLong(group.getMostSignificantBits()).putLong(group.getLeastSignificantBits());
        out.putLong(border).putInt(voters.size());
        for (Command.Voter voter : voters) {
          putBytes(Bytes.utf8(voter.peerId()), out);
          putBytes(Bytes.utf8(voter.raftAddress()), out);
        }
      }
      case Command.Write(var identity, var operations) -> {
        if (identity == null) {
          out.put(WRITE);
        } else {
          encode(identity, out);
        }
        out.putInt(operations.size());
        operations.forEach(operation -> encode(operation, out));
      }
    }
  }

  private static void encode(RequestIdentity identity, ByteBuffer out) {
    out.put(identity.key() == null ? WRITE_WITH_IDENTITY : WRITE_WITH_KEY);
    out.put(identity.clientId().array()).putLong(identity.requestId());
    out.putLong(identity.acknowledgedBelow()).putLong(identity.issuedAtMs());
    if (identity.key() instanceof RequestIdentity.Key(var hash, var isTimed)) {
      out.put(hash.array()).put((byte) (isTimed ? 1 : 0));
    }
  }

  private static void encode(Operation operation, ByteBuffer out) {
    switch (operation) {
      case Operation.Put put when put.ttlMs() == 0 -> putBytes(put.value(), begin(PUT, put, out));
      case Operation.Put put -> {
        putBytes(put.value(), begin(PUT | WITH_TTL, put, out));
        out.putLong(put.ttlMs());
      }
      case Operation.Delete _ -> begin(DELETE, operation, out);
      case Operation.Edit edit -> {
        switch (edit.rewrite()) {
          case ReadModifyWrite.Increment(var by, var ttlMs) ->
              begin(INCREMENT, edit, out).putLong(by).putLong(ttlMs);
          case ReadModifyWrite.Ttl(var ttlMs) -> begin(SET_TTL, edit, out).putLong(ttlMs);
          case ReadModifyWrite.Value(var value) -> putBytes(value, begin(SET_VALUE, edit, out));
        }
      }
    }
  }

  private static ByteBuffer begin(int opcode, Operation operation, ByteBuffer out) {
    encode(opcode, operation.condition(), out);
    putBytes(operation.key(), out);
    return out;
  }

  private static void encode(int opcode, Condition condition, ByteBuffer out) {
    switch (condition) {
      case Condition.None() -> out.put(kind(opcode, CONDITION_NONE));
      case Condition.IfAbsent() -> out.put(kind(opcode, CONDITION_IF_ABSENT));
      case Condition.IfVersion(var version) ->
          out.put(kind(opcode, CONDITION_IF_VERSION)).putLong(version);
      case Condition.Acquire(var ttlMs) -> out.put(kind(opcode, CONDITION_ACQUIRE)).putLong(ttlMs);
      case Condition.IfHeld(var lease, var token, var attach, var also) -> {
        putBytes(lease, out.put(attach ? IF_HELD_ATTACH : IF_HELD));
        encode(opcode, also, out.putLong(token));
      }
    }
  }

  static void putLimits(Command.KeepHistory limits, ByteBuffer out) {
    out.putLong(limits.untilMs()).putLong(limits.oldValuesUntilMs());
    out.putLong(limits.ageMsMax()).putLong(limits.bytesMax());
  }

  static Command.KeepHistory getLimits(ByteBuffer in) {
    return new Command.KeepHistory(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  private static byte kind(int opcode, byte condition) {
    return (byte) (opcode | condition << CONDITION_SHIFT);
  }

  static void putBytes(Bytes bytes, ByteBuffer out) {
    out.putInt(bytes.length()).put(bytes.array());
  }

  /// @throws IllegalArgumentException when the bytes are not exactly one entry of a known format;
  ///   the log's checksum held, so a newer server wrote them
  public static LogEntry decode(ByteBuffer in) {
    try {
      LogEntry entry = decodeEntry(in);
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("%d bytes behind a log entry".formatted(in.remaining()));
      }
      return entry;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a log entry that ends early", e);
    }
  }

  private static LogEntry decodeEntry(ByteBuffer in) {
    byte format = in.get();
    if (format < FORMAT || format > FORMAT_OF_LEVEL_12) {
      throw new IllegalArgumentException(
          "log entry of format %d, known are %d to %d"
              .formatted(format, FORMAT, FORMAT_OF_LEVEL_12));
    }
    LogEntry.Clocks clocks =
        format >= FORMAT_WITH_CLOCKS
            ? new LogEntry.Clocks(in.getLong(), in.getLong(), in.getLong())
            : null;
    long timestampMs = in.getLong();
    List<Command> commands = getList(in, () -> decodeCommand(in));
    return new LogEntry(
        timestampMs, commands, format != FORMAT, clocks, format == FORMAT_OF_LEVEL_12);
  }

  private static Command decodeCommand(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case TRANSACT -> new Command.Transact(TxnCodec.command(getBytes(in)));
      case QUEUED ->
          new Command.Queued(
              new TxnId(in.getLong(), getBytes(in), in.getLong()), decodeWrite(in.get(), in));
      case DIGEST_MARK -> new Command.DigestMark();
      case RENEW -> new Command.Renew(getBytes(in), in.getLong());
      case KEEP_HISTORY -> getLimits(in);
      case KEEP_KEYSPACE_HISTORY -> new Command.KeepKeyspaceHistory(in.getInt(), getLimits(in));
      case RESERVE -> new Command.Reserve(new Arc(in.getLong(), in.getLong()), in.getLong());
      case INSTALL -> new Command.Install(new Arc(in.getLong(), in.getLong()), in.getLong());
      case FENCE -> new Command.Fence(in.getLong());
      case SPLIT ->
          new Command.Split(
              in.getLong(),
              in.getInt(),
              new UUID(in.getLong(), in.getLong()),
              in.getLong(),
              getList(in, () -> new Command.Voter(getText(in), getText(in))));
      default -> decodeWrite(kind, in);
    };
  }

  private static Command.Write decodeWrite(byte kind, ByteBuffer in) {
    if (kind != WRITE && kind != WRITE_WITH_IDENTITY && kind != WRITE_WITH_KEY) {
      throw new IllegalArgumentException("unknown command kind " + kind);
    }
    return new Command.Write(
        kind == WRITE ? null : decodeIdentity(kind, in), getList(in, () -> decodeOperation(in)));
  }

  private static <T> List<T> getList(ByteBuffer in, Supplier<T> next) {
    int count = length(in);
    List<T> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(next.get());
    }
    return all;
  }

  private static String getText(ByteBuffer in) {
    return new String(getBytes(in).array(), StandardCharsets.UTF_8);
  }

  private static RequestIdentity decodeIdentity(byte kind, ByteBuffer in) {
    return new RequestIdentity(
        getBytes(in, RequestIdentity.CLIENT_ID_BYTES),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        kind == WRITE_WITH_KEY
            ? new RequestIdentity.Key(getBytes(in, RequestIdentity.Key.BYTES), in.get() != 0)
            : null);
  }

  private static Operation decodeOperation(ByteBuffer in) {
    byte kind = in.get();
    if (kind != IF_HELD && kind != IF_HELD_ATTACH) {
      return decodeOperation(kind, UnaryOperator.identity(), in);
    }
    Bytes lease = getBytes(in);
    long token = in.getLong();
    return decodeOperation(
        in.get(), also -> new Condition.IfHeld(lease, token, kind == IF_HELD_ATTACH, also), in);
  }

  private static Operation decodeOperation(
      byte kind, UnaryOperator<Condition> fenced, ByteBuffer in) {
    Condition condition =
        fenced.apply(
            switch (kind >> CONDITION_SHIFT & CONDITION_MASK) {
              case CONDITION_IF_ABSENT -> new Condition.IfAbsent();
              case CONDITION_IF_VERSION -> new Condition.IfVersion(in.getLong());
              case CONDITION_ACQUIRE -> new Condition.Acquire(in.getLong());
              default -> new Condition.None();
            });
    return switch (kind & ~(CONDITION_MASK << CONDITION_SHIFT)) {
      case PUT -> new Operation.Put(getBytes(in), getBytes(in), condition);
      case PUT | WITH_TTL -> new Operation.Put(getBytes(in), getBytes(in), condition, in.getLong());
      case DELETE -> new Operation.Delete(getBytes(in), condition);
      case INCREMENT ->
          new Operation.Edit(
              getBytes(in), new ReadModifyWrite.Increment(in.getLong(), in.getLong()), condition);
      case SET_TTL ->
          new Operation.Edit(getBytes(in), new ReadModifyWrite.Ttl(in.getLong()), condition);
      case SET_VALUE ->
          new Operation.Edit(getBytes(in), new ReadModifyWrite.Value(getBytes(in)), condition);
      default -> throw new IllegalArgumentException("unknown operation kind " + kind);
    };
  }

  static Bytes getBytes(ByteBuffer in) {
    return getBytes(in, length(in));
  }

  private static Bytes getBytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return Bytes.wrap(bytes);
  }

  /// Reads a length or a count, and checks it against the remaining bytes before any allocation.
  private static int length(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException(
          "length %d with %d bytes left".formatted(length, in.remaining()));
    }
    return length;
  }
}
