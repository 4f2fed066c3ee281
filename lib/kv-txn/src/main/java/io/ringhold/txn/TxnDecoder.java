package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decodes one command, reply or row for [TxnCodec]. It relies on left-to-right evaluation.
final class TxnDecoder {
  /// A [TxnRow.Name] without the anchor.
  record Name(TxnId txn, @Nullable Call call, Bytes key) {}

  record Call(long call, int number) {
    Attempt of(TxnId txn, Bytes anchor) {
      return new Attempt(txn, anchor, call, number);
    }
  }

  private final List<Bytes> keys = new ArrayList<>();
  private final ByteBuffer in;

  private TxnDecoder(Bytes encoded) {
    in = ByteBuffer.wrap(encoded.array());
  }

  static <T> T whole(Bytes encoded, Function<TxnDecoder, T> format) {
    var decoder = new TxnDecoder(encoded);
    try {
      T thing = format.apply(decoder);
      if (decoder.in.hasRemaining()) {
        throw decoder.bad("bytes left over");
      }
      return thing;
    } catch (BufferUnderflowException _) {
      throw decoder.bad("an early end");
    }
  }

  TxnLogCommand command() {
    Attempt attempt = attempt();
    return switch (in.get()) {
      case 1 -> new TxnLogCommand.Commit(attempt, txn());
      case 2 -> new TxnLogCommand.Prepare(attempt, txn());
      case 3 -> new TxnLogCommand.Decide(attempt, answer(), list(this::key));
      case 4 -> new TxnLogCommand.Abort(attempt);
      case 5 -> new TxnLogCommand.Resolve(attempt, list(this::key), new IntentResolution.Aborted());
      case 6 ->
          new TxnLogCommand.Resolve(
              attempt, list(this::key), new IntentResolution.Committed(in.getLong()));
      case 7 -> new TxnLogCommand.Settle(attempt);
      case 8 ->
          new TxnLogCommand.PrepareAndDecide(
              attempt, txn(), committed(), in.getLong(), list(this::key));
      case 9 -> new TxnLogCommand.Check(attempt, list(this::condition));
      case 10 -> new TxnLogCommand.Register(attempt, bytes());
      default -> throw bad("an unknown command");
    };
  }

  TxnReply reply() {
    return switch (in.get()) {
      case 1 -> new TxnReply.Voted(answer());
      case 2 -> new TxnReply.Blocked(list(() -> new LockHolder(attempt(), list(this::key))));
      case 3 -> new TxnReply.Decided(decision(attempt()));
      case 4 -> new TxnReply.Aborted();
      case 5 -> new TxnReply.Done(map(this::written));
      case 6 ->
          new TxnReply.Refused(TxnCodec.REASONS.get(atMost(in.get(), TxnCodec.REASONS.size() - 1)));
      case 7 -> new TxnReply.Elsewhere();
      case 8 -> new TxnReply.Silent();
      case 9 -> new TxnReply.Registered(id());
      default -> throw bad("an unknown reply");
    };
  }

  Name name() {
    return new Name(id(), flag() ? call() : null, raw(in.remaining()));
  }

  TxnRow row(Name name) {
    Bytes key = name.key();
    keys.add(key);
    byte kind = in.get();
    if (!(name.call() instanceof Call call)) {
      if (kind != 4) {
        throw bad("no decision under the name of one");
      }
      return decision(call().of(name.txn(), key));
    }
    Attempt attempt = call.of(name.txn(), key());
    return switch (kind) {
      case 1 -> new TxnRow.Claim(attempt, key, flag(), in.getLong());
      case 2 ->
          new TxnRow.Intent(
              attempt, key, flag() ? write() : null, in.getLong(), in.getLong(), in.getLong());
      case 3 -> new TxnRow.Ended(attempt, key, flag() ? written() : null);
      default -> throw bad("an unknown row");
    };
  }

  private Attempt attempt() {
    TxnId id = id();
    return call().of(id, key());
  }

  private TxnId id() {
    return new TxnId(in.getLong() ^ Long.MIN_VALUE, bytes(), in.getLong());
  }

  private Call call() {
    return new Call(in.getLong(), in.getInt());
  }

  private Txn txn() {
    return new Txn(list(this::condition), list(this::key), list(this::write));
  }

  private TxnCondition condition() {
    Bytes key = key();
    return switch (in.get()) {
      case 1 -> new TxnCondition.IfVersion(key, in.getLong());
      case 2 -> new TxnCondition.IfAbsent(key);
      case 3 -> new TxnCondition.IfValue(key, bytes());
      case 4 -> new TxnCondition.IfHeld(key, in.getLong());
      case 5 -> new TxnCondition.IfCount(key, bytes(), in.getInt());
      default -> throw bad("an unknown condition");
    };
  }

  private TxnWrite write() {
    Bytes key = key();
    return switch (in.get()) {
      case 1 -> new TxnWrite.Put(key, bytes(), in.getLong());
      case 2 -> new TxnWrite.Delete(key);
      case 3 -> new TxnWrite.Increment(key, in.getLong(), in.getLong());
      case 4 -> new TxnWrite.SetTtl(key, in.getLong());
      case 5 -> new TxnWrite.SetValue(key, bytes());
      case 6 -> new TxnWrite.Edited(key, bytes(), in.getLong(), in.getLong(), in.getLong());
      default -> throw bad("an unknown write");
    };
  }

  private TxnRow.Decision decision(Attempt attempt) {
    return new TxnRow.Decision(
        attempt, answer(), map(this::written), list(this::key), in.getLong());
  }

  private TxnAnswer answer() {
    return switch (in.get()) {
      case 1 -> committed();
      case 2 -> new TxnAnswer.Failed(key(), in.getInt(), in.getLong());
      default -> throw bad("an unknown answer");
    };
  }

  private TxnAnswer.Committed committed() {
    return new TxnAnswer.Committed(in.getLong(), flag() ? map(this::value) : null);
  }

  private Value value() {
    return new Value(bytes(), in.getLong(), in.getLong());
  }

  private TxnWriteResult written() {
    return new TxnWriteResult(in.getLong(), flag(), in.getLong(), in.getLong());
  }

  private <V> Map<Bytes, V> map(Supplier<V> value) {
    Map<Bytes, V> map = new TreeMap<>();
    for (int left = length(); left > 0; left--) {
      if (map.put(key(), value.get()) != null) {
        throw bad("a key twice in a map");
      }
    }
    return map;
  }

  private <T> List<T> list(Supplier<T> element) {
    List<T> list = new ArrayList<>();
    for (int left = length(); left > 0; left--) {
      list.add(element.get());
    }
    return List.copyOf(list);
  }

  private Bytes key() {
    int number = atMost(in.getInt(), keys.size());
    if (number == keys.size()) {
      keys.add(bytes());
    }
    return keys.get(number);
  }

  private Bytes bytes() {
    return raw(length());
  }

  private Bytes raw(int length) {
    var bytes = new byte[length];
    in.get(bytes);
    return Bytes.wrap(bytes);
  }

  private int length() {
    return atMost(in.getInt(), in.remaining());
  }

  private boolean flag() {
    return atMost(in.get(), 1) == 1;
  }

  private int atMost(int number, int most) {
    if (number < 0 || number > most) {
      throw bad("%d where 0 to %d can be".formatted(number, most));
    }
    return number;
  }

  private IllegalArgumentException bad(String what) {
    return new IllegalArgumentException(
        "bad bytes of a transaction: %s, at %d of %d".formatted(what, in.position(), in.limit()));
  }
}
