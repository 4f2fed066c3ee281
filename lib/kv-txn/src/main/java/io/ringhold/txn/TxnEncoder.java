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

/// Encodes one command, reply or row for [TxnCodec]. [TxnDecoder] mirrors it.
final class TxnEncoder {
  /// The keys written so far, each with the number by which a repetition refers to it.
  private final Map<Bytes, Integer> keys = new HashMap<>();

  private ByteBuffer out = ByteBuffer.allocate(128);

  Bytes done() {
    return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
  }

  TxnEncoder command(TxnLogCommand command) {
    attempt(command.attempt());
    return switch (command) {
      case TxnLogCommand.Commit(var _, var txn) -> u8(1).txn(txn);
      case TxnLogCommand.Prepare(var _, var part) -> u8(2).txn(part);
      case TxnLogCommand.Decide(var _, var answer, var all) ->
          u8(3).answer(answer).list(all, this::key);
      case TxnLogCommand.Abort _ -> u8(4);
      case TxnLogCommand.Resolve(var _, var some, IntentResolution.Aborted _) ->
          u8(5).list(some, this::key);
      case TxnLogCommand.Resolve(var _, var some, IntentResolution.Committed(var timeMs)) ->
          u8(6).list(some, this::key).i64(timeMs);
      case TxnLogCommand.Settle _ -> u8(7);
      case TxnLogCommand.PrepareAndDecide(
              var _,
              var part,
              var votes,
              var readBytes,
              var prepared) ->
          u8(8).txn(part).committed(votes).i64(readBytes).list(prepared, this::key);
      case TxnLogCommand.Check(var _, var conditions) -> u8(9).list(conditions, this::condition);
      case TxnLogCommand.Register(var _, var key) -> u8(10).bytes(key);
    };
  }

  TxnEncoder reply(TxnReply reply) {
    return switch (reply) {
      case TxnReply.Voted(var answer) -> u8(1).answer(answer);
      case TxnReply.Blocked(var younger) ->
          u8(2).list(younger, one -> attempt(one.attempt()).list(one.keys(), this::key));
      case TxnReply.Decided(var decision) -> u8(3).attempt(decision.attempt()).decision(decision);
      case TxnReply.Aborted _ -> u8(4);
      case TxnReply.Done(var written) -> u8(5).map(written, this::written);
      case TxnReply.Refused(var reason) -> u8(6).u8(TxnCodec.REASONS.indexOf(reason));
      case TxnReply.Elsewhere _ -> u8(7);
      case TxnReply.Silent _ -> u8(8);
      case TxnReply.Registered(var txn) -> u8(9).id(txn);
    };
  }

  /// Encodes the store key of a lock, end marker or decision. It omits the attempt's anchor key,
  /// which may be long and is stored in the value.
  TxnEncoder name(TxnRow.Name name) {
    id(name.txn());
    return (name.attempt() instanceof Attempt attempt ? u8(1).call(attempt) : u8(0))
        .raw(name.key());
  }

  TxnEncoder row(TxnRow row) {
    keys.put(row.key(), 0);
    Bytes anchor = row.attempt().anchor();
    return switch (row) {
      case TxnRow.Claim claim -> u8(1).key(anchor).flag(claim.writes()).i64(claim.sinceMs());
      case TxnRow.Intent(var _, var _, var write, var sinceMs, var timeMs, var expiresAtMs) ->
          u8(2).key(anchor).optional(write, this::write).i64(sinceMs).i64(timeMs).i64(expiresAtMs);
      case TxnRow.Ended ended -> u8(3).key(anchor).optional(ended.written(), this::written);
      case TxnRow.Decision decision -> u8(4).call(decision.attempt()).decision(decision);
    };
  }

  private TxnEncoder attempt(Attempt attempt) {
    return id(attempt.txn()).call(attempt).key(attempt.anchor());
  }

  private TxnEncoder id(TxnId id) {
    return issuedAt(id.issuedAtMs()).bytes(id.client()).i64(id.request());
  }

  /// Writes an issue time with its sign bit flipped, so that the bytes sort as the times do.
  TxnEncoder issuedAt(long ms) {
    return i64(ms ^ Long.MIN_VALUE);
  }

  private TxnEncoder call(Attempt attempt) {
    return i64(attempt.call()).i32(attempt.number());
  }

  private TxnEncoder txn(Txn txn) {
    return list(txn.conditions(), this::condition)
        .list(txn.reads(), this::key)
        .list(txn.writes(), this::write);
  }

  private TxnEncoder condition(TxnCondition condition) {
    key(condition.key());
    return switch (condition) {
      case TxnCondition.IfVersion(var _, var version) -> u8(1).i64(version);
      case TxnCondition.IfAbsent _ -> u8(2);
      case TxnCondition.IfValue(var _, var value) -> u8(3).bytes(value);
      case TxnCondition.IfHeld(var _, var token) -> u8(4).i64(token);
      case TxnCondition.IfCount(var _, var end, var count) -> u8(5).bytes(end).i32(count);
    };
  }

  private TxnEncoder write(TxnWrite write) {
    key(write.key());
    return switch (write) {
      case TxnWrite.Put(var _, var value, var ttlMs) -> u8(1).bytes(value).i64(ttlMs);
      case TxnWrite.Delete _ -> u8(2);
      case TxnWrite.Increment(var _, var by, var ttlMs) -> u8(3).i64(by).i64(ttlMs);
      case TxnWrite.SetTtl(var _, var ttlMs) -> u8(4).i64(ttlMs);
      case TxnWrite.SetValue(var _, var value) -> u8(5).bytes(value);
      case TxnWrite.Edited(var _, var value, var ttlMs, var expiresAtMs, var number) ->
          u8(6).bytes(value).i64(ttlMs).i64(expiresAtMs).i64(number);
    };
  }

  private TxnEncoder decision(TxnRow.Decision decision) {
    return answer(decision.answer())
        .map(decision.written(), this::written)
        .list(decision.unresolved(), this::key)
        .i64(decision.sinceMs());
  }

  private TxnEncoder answer(TxnAnswer answer) {
    return switch (answer) {
      case TxnAnswer.Committed committed -> u8(1).committed(committed);
      case TxnAnswer.Failed(var key, var place, var version) ->
          u8(2).key(key).i32(place).i64(version);
    };
  }

  private TxnEncoder committed(TxnAnswer.Committed answer) {
    return i64(answer.timeMs()).optional(answer.found(), values -> map(values, this::value));
  }

  private TxnEncoder value(Value value) {
    return bytes(value.bytes()).i64(value.version()).i64(value.expiresAtMs());
  }

  private TxnEncoder written(TxnWriteResult written) {
    return i64(written.version())
        .flag(written.existed())
        .i64(written.expiresAtMs())
        .i64(written.number());
  }

  private <V> TxnEncoder map(Map<Bytes, V> map, Consumer<V> value) {
    i32(map.size());
    for (var entry : new TreeMap<>(map).entrySet()) {
      key(entry.getKey());
      value.accept(entry.getValue());
    }
    return this;
  }

  private <T> TxnEncoder list(List<T> list, Consumer<T> element) {
    i32(list.size());
    list.forEach(element);
    return this;
  }

  private <T> TxnEncoder optional(@Nullable T maybe, Consumer<T> present) {
    flag(maybe != null);
    if (maybe != null) {
      present.accept(maybe);
    }
    return this;
  }

  private TxnEncoder key(Bytes key) {
    int next = keys.size();
    return keys.putIfAbsent(key, next) instanceof Integer known ? i32(known) : i32(next).bytes(key);
  }

  private TxnEncoder bytes(Bytes bytes) {
    return i32(bytes.length()).raw(bytes);
  }

  private TxnEncoder flag(boolean flag) {
    return u8(flag ? 1 : 0);
  }

  private TxnEncoder raw(Bytes bytes) {
    room(bytes.length()).put(bytes.array());
    return this;
  }

  private TxnEncoder u8(int number) {
    room(1).put((byte) number);
    return this;
  }

  private TxnEncoder i32(int number) {
    room(Integer.BYTES).putInt(number);
    return this;
  }

  private TxnEncoder i64(long number) {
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
