package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// A log as a careless crowd would fill it: few keys, so that conditions meet values, and few
/// clients, who retry, pause for hours and are led by clocks that jump.
final class RandomLog {
  private static final long BEGIN_MS = 1_700_000_000_000L;
  private static final int KEYS = 12;
  private static final int CLIENTS = 4;

  private final Random random;
  private final List<Command> sent = new ArrayList<>();
  private long clockMs = BEGIN_MS;
  private long requests;

  RandomLog(long seed) {
    random = new Random(seed);
  }

  List<LogEntry> entries(int count) {
    return Stream.generate(this::next).limit(count).toList();
  }

  LogEntry next() {
    boolean pause = random.nextInt(40) == 0;
    clockMs += pause ? ClientSessions.IDLE_MS + 1 : random.nextInt(-500, 2_000);
    List<Command> commands = Stream.generate(this::command).limit(random.nextInt(1, 6)).toList();
    if (random.nextBoolean()) {
      return new LogEntry(clockMs, commands, random.nextBoolean());
    }
    long doubtMs = random.nextInt(5) == 0 ? random.nextInt(5_000) : 0;
    var clocks = new LogEntry.Clocks(doubtMs, random.nextInt(2_000), random.nextInt(1, 3));
    return new LogEntry(clockMs, commands, true, clocks, random.nextBoolean());
  }

  private Command command() {
    int dice = random.nextInt(10);
    if (dice == 0) {
      return new Command.DigestMark();
    }
    if (dice < 4 && !sent.isEmpty()) {
      return sent.get(random.nextInt(Math.max(0, sent.size() - 30), sent.size()));
    }
    Command write = new Command.Write(dice < 6 ? null : identity(), operations());
    sent.add(write);
    return write;
  }

  private RequestIdentity identity() {
    byte[] client = new byte[RequestIdentity.CLIENT_ID_BYTES];
    client[0] = (byte) random.nextInt(CLIENTS);
    requests++;
    return new RequestIdentity(
        Bytes.wrap(client),
        requests,
        Math.max(0, requests - random.nextInt(40)),
        clockMs - random.nextInt(5_000),
        random.nextInt(3) == 0 ? key() : null);
  }

  private RequestIdentity.Key key() {
    byte[] hash = new byte[RequestIdentity.Key.BYTES];
    hash[0] = (byte) random.nextInt(50);
    return new RequestIdentity.Key(Bytes.wrap(hash), random.nextBoolean());
  }

  private List<Operation> operations() {
    if (random.nextInt(10) == 0) {
      Bytes lease = Bytes.utf8("lease-" + random.nextInt(KEYS));
      return List.of(
          new Operation.Put(lease, Bytes.EMPTY, new Condition.Acquire(random.nextInt(1, 20_000))));
    }
    if (random.nextInt(5) == 0) {
      ReadModifyWrite rewrite =
          switch (random.nextInt(4)) {
            case 0 -> new ReadModifyWrite.Ttl(random.nextInt(3) * 2_000L);
            case 1 -> new ReadModifyWrite.Value(Bytes.utf8(Long.toString(random.nextLong())));
            default -> new ReadModifyWrite.Increment(random.nextLong(), random.nextInt(3) * 2_000L);
          };
      return List.of(
          new Operation.Edit(Bytes.utf8("key-" + random.nextInt(KEYS)), rewrite, condition()));
    }
    return Stream.generate(this::operation).limit(random.nextInt(1, 4)).toList();
  }

  private Operation operation() {
    Bytes key = Bytes.utf8("key-" + random.nextInt(KEYS));
    if (random.nextInt(4) == 0) {
      return new Operation.Delete(key, condition());
    }
    byte[] value = new byte[random.nextInt(50)];
    random.nextBytes(value);
    long ttlMs = random.nextInt(3) == 0 ? random.nextInt(1, 5_000) : 0;
    return new Operation.Put(key, Bytes.wrap(value), condition(), ttlMs);
  }

  private Condition condition() {
    return switch (random.nextInt(6)) {
      case 0 -> new Condition.IfAbsent();
      case 1 -> new Condition.IfVersion(random.nextInt(200));
      default -> new Condition.None();
    };
  }
}
