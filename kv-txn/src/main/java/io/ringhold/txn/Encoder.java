package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes one thing of the [Formats]. [Decoder] mirrors it.
final class Encoder {
  /// Those that were written so far, with their numbers.
  private final Map<Bytes, Integer> keys = new HashMap<>();

  private ByteBuffer out = ByteBuffer.allocate(128);

  Bytes done() {
    return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
  }

  Encoder command(Command command) {
    attempt(command.attempt());
    return switch (command) {
      case Command.Commit(var _, var txn) -> u8(1).txn(txn);
      case Command.Prepare(var _, var part) -> u8(2).txn(part);
      case Command.Decide(var _, var answer, var all) -> u8(3).answer(answer).list(all, this::key);
      case Command.Abort _ -> u8(4);
      case Command.Resolve(var _, var some, Fate.Aborted _) -> u8(5).list(some, this::key);
      case Command.Resolve(var _, var some, Fate.Committed(var timeMs)) ->
          u8(6).list(some, this::key).i64(timeMs);
      case Command.Settle _ -> u8(7);
      case Command.PrepareAndDecide(var _, var part, var votes, var readBytes, var prepared) ->
          u8(8).txn(part).committed(votes).i64(readBytes).list(prepared, this::key);
      case Command.Check(var _, var conditions) -> u8(9).list(conditions, this::condition);
    };
  }

  Encoder reply(Reply reply) {
    return switch (reply) {
      case Reply.Voted(var answer) -> u8(1).answer(answer);
      case Reply.Blocked(var younger) ->
          u8(2).list(younger, one -> attempt(one.attempt()).list(one.keys(), this::key));
      case Reply.Decided(var decision) -> u8(3).attempt(decision.attempt()).decision(decision);
      case Reply.Aborted _ -> u8(4);
      case Reply.Done(var written) -> u8(5).map(written, this::written);
      case Reply.Refused(var reason) -> u8(6).u8(Formats.REASONS.indexOf(reason));
      case Reply.Elsewhere _ -> u8(7);
      case Reply.Silent _ -> u8(8);
    };
  }

  /// The anchor is left to the value: it may be long, and the call tells attempts apart.
  Encoder name(Row.Name name) {
    id(name.txn());
    return (name.attempt() instanceof Attempt attempt ? u8(1).call(attempt) : u8(0))
        .raw(name.key());
  }

  Encoder row(Row row) {
    keys.put(row.key(), 0);
    Bytes anchor = row.attempt().anchor();
    return switch (row) {
      case Row.Claim claim -> u8(1).key(anchor).flag(claim.writes()).i64(claim.sinceMs());
      case Row.Intent(var _, var _, var write, var sinceMs, var timeMs, var expiresAtMs) ->
          u8(2).key(anchor).optional(write, this::write).i64(sinceMs).i64(timeMs).i64(expiresAtMs);
      case Row.Ended ended -> u8(3).key(anchor).optional(ended.written(), this::written);
      case Row.Decision decision -> u8(4).call(decision.attempt()).decision(decision);
    };
  }

  private Encoder attempt(Attempt attempt) {
    return id(attempt.txn()).call(attempt).key(attempt.anchor());
  }

  private Encoder id(TxnId id) {
    return issuedAt(id.issuedAtMs()).bytes(id.client()).i64(id.request());
  }

  /// With the sign flipped, so that the bytes sort as the times do.
  Encoder issuedAt(long ms) {
    return i64(ms ^ Long.MIN_VALUE);
  }

  private Encoder call(Attempt attempt) {
    return i64(attempt.call()).i32(attempt.number());
  }

  private Encoder txn(Txn txn) {
    return list(txn.conditions(), this::condition)
        .list(txn.reads(), this::key)
        .list(txn.writes(), this::write);
  }

  private Encoder condition(Condition condition) {
    key(condition.key());
    return switch (condition) {
      case Condition.IfVersion(var _, var version) -> u8(1).i64(version);
      case Condition.IfAbsent _ -> u8(2);
      case Condition.IfValue(var _, var value) -> u8(3).bytes(value);
      case Condition.IfHeld(var _, var token) -> u8(4).i64(token);
      case Condition.IfCount(var _, var end, var count) -> u8(5).bytes(end).i32(count);
    };
  }

  private Encoder write(Write write) {
    key(write.key());
    return switch (write) {
      case Write.Put(var _, var value, var ttlMs) -> u8(1).bytes(value).i64(ttlMs);
      case Write.Delete _ -> u8(2);
      case Write.Increment(var _, var by, var ttlMs) -> u8(3).i64(by).i64(ttlMs);
      case Write.SetTtl(var _, var ttlMs) -> u8(4).i64(ttlMs);
      case Write.SetValue(var _, var value) -> u8(5).bytes(value);
      case Write.Edited(var _, var value, var ttlMs, var expiresAtMs, var number) ->
          u8(6).bytes(value).i64(ttlMs).i64(expiresAtMs).i64(number);
    };
  }

  private Encoder decision(Row.Decision decision) {
    return answer(decision.answer())
        .map(decision.written(), this::written)
        .list(decision.unresolved(), this::key)
        .i64(decision.sinceMs());
  }

  private Encoder answer(Answer answer) {
    return switch (answer) {
      case Answer.Committed committed -> u8(1).committed(committed);
      case Answer.Failed(var key, var place, var version) -> u8(2).key(key).i32(place).i64(version);
    };
  }

  private Encoder committed(Answer.Committed answer) {
    return i64(answer.timeMs()).optional(answer.found(), values -> map(values, this::value));
  }

  private Encoder value(Value value) {
    return bytes(value.bytes()).i64(value.version()).i64(value.expiresAtMs());
  }

  private Encoder written(Written written) {
    return i64(written.version())
        .flag(written.existed())
        .i64(written.expiresAtMs())
        .i64(written.number());
  }

  private <V> Encoder map(Map<Bytes, V> map, Consumer<V> value) {
    i32(map.size());
    for (var entry : new TreeMap<>(map).entrySet()) {
      key(entry.getKey());
      value.accept(entry.getValue());
    }
    return this;
  }

  private <T> Encoder list(List<T> list, Consumer<T> element) {
    i32(list.size());
    list.forEach(element);
    return this;
  }

  private <T> Encoder optional(@Nullable T maybe, Consumer<T> present) {
    flag(maybe != null);
    if (maybe != null) {
      present.accept(maybe);
    }
    return this;
  }

  private Encoder key(Bytes key) {
    int next = keys.size();
    return keys.putIfAbsent(key, next) instanceof Integer known ? i32(known) : i32(next).bytes(key);
  }

  private Encoder bytes(Bytes bytes) {
    return i32(bytes.length()).raw(bytes);
  }

  private Encoder flag(boolean flag) {
    return u8(flag ? 1 : 0);
  }

  private Encoder raw(Bytes bytes) {
    room(bytes.length()).put(bytes.array());
    return this;
  }

  private Encoder u8(int number) {
    room(1).put((byte) number);
    return this;
  }

  private Encoder i32(int number) {
    room(Integer.BYTES).putInt(number);
    return this;
  }

  private Encoder i64(long number) {
    room(Long.BYTES).putLong(number);
    return this;
  }

  private ByteBuffer room(int bytes) {
    if (out.remaining() < bytes) {
      out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
    }
    return out;
  }
}
