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

/// Reads one thing of the [Formats]. It relies on arguments being evaluated from left to right.
final class Decoder {
  /// A [Row.Name] without the anchor.
  record Name(TxnId txn, @Nullable Call call, Bytes key) {}

  record Call(long call, int number) {
    Attempt of(TxnId txn, Bytes anchor) {
      return new Attempt(txn, anchor, call, number);
    }
  }

  private final List<Bytes> keys = new ArrayList<>();
  private final ByteBuffer in;

  private Decoder(Bytes encoded) {
    in = ByteBuffer.wrap(encoded.array());
  }

  static <T> T whole(Bytes encoded, Function<Decoder, T> format) {
    var decoder = new Decoder(encoded);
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

  Command command() {
    Attempt attempt = attempt();
    return switch (in.get()) {
      case 1 -> new Command.Commit(attempt, txn());
      case 2 -> new Command.Prepare(attempt, txn());
      case 3 -> new Command.Decide(attempt, answer(), list(this::key));
      case 4 -> new Command.Abort(attempt);
      case 5 -> new Command.Resolve(attempt, list(this::key), new Fate.Aborted());
      case 6 -> new Command.Resolve(attempt, list(this::key), new Fate.Committed(in.getLong()));
      case 7 -> new Command.Settle(attempt);
      case 8 ->
          new Command.PrepareAndDecide(attempt, txn(), committed(), in.getLong(), list(this::key));
      case 9 -> new Command.Check(attempt, list(this::condition));
      default -> throw bad("an unknown command");
    };
  }

  Reply reply() {
    return switch (in.get()) {
      case 1 -> new Reply.Voted(answer());
      case 2 -> new Reply.Blocked(list(() -> new Holder(attempt(), list(this::key))));
      case 3 -> new Reply.Decided(decision(attempt()));
      case 4 -> new Reply.Aborted();
      case 5 -> new Reply.Done(map(this::written));
      case 6 ->
          new Reply.Refused(Formats.REASONS.get(atMost(in.get(), Formats.REASONS.size() - 1)));
      case 7 -> new Reply.Elsewhere();
      case 8 -> new Reply.Silent();
      default -> throw bad("an unknown reply");
    };
  }

  Name name() {
    return new Name(id(), flag() ? call() : null, raw(in.remaining()));
  }

  Row row(Name name) {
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
      case 1 -> new Row.Claim(attempt, key, flag(), in.getLong());
      case 2 ->
          new Row.Intent(
              attempt, key, flag() ? write() : null, in.getLong(), in.getLong(), in.getLong());
      case 3 -> new Row.Ended(attempt, key, flag() ? written() : null);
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

  private Condition condition() {
    Bytes key = key();
    return switch (in.get()) {
      case 1 -> new Condition.IfVersion(key, in.getLong());
      case 2 -> new Condition.IfAbsent(key);
      case 3 -> new Condition.IfValue(key, bytes());
      case 4 -> new Condition.IfHeld(key, in.getLong());
      case 5 -> new Condition.IfCount(key, bytes(), in.getInt());
      default -> throw bad("an unknown condition");
    };
  }

  private Write write() {
    Bytes key = key();
    return switch (in.get()) {
      case 1 -> new Write.Put(key, bytes(), in.getLong());
      case 2 -> new Write.Delete(key);
      case 3 -> new Write.Increment(key, in.getLong(), in.getLong());
      case 4 -> new Write.SetTtl(key, in.getLong());
      case 5 -> new Write.SetValue(key, bytes());
      case 6 -> new Write.Edited(key, bytes(), in.getLong(), in.getLong(), in.getLong());
      default -> throw bad("an unknown write");
    };
  }

  private Row.Decision decision(Attempt attempt) {
    return new Row.Decision(attempt, answer(), map(this::written), list(this::key), in.getLong());
  }

  private Answer answer() {
    return switch (in.get()) {
      case 1 -> committed();
      case 2 -> new Answer.Failed(key(), in.getInt(), in.getLong());
      default -> throw bad("an unknown answer");
    };
  }

  private Answer.Committed committed() {
    return new Answer.Committed(in.getLong(), flag() ? map(this::value) : null);
  }

  private Value value() {
    return new Value(bytes(), in.getLong(), in.getLong());
  }

  private Written written() {
    return new Written(in.getLong(), flag(), in.getLong(), in.getLong());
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
