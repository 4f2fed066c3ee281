package io.ringhold.verify.workload;

import com.google.protobuf.ByteString;
import io.ringhold.client.Condition;
import io.ringhold.verify.history.Action;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/// A workload that tests exactly-once writes: it sends the same put several times under one request
/// id, to random nodes, sometimes after later puts.
final class RetryWorkload implements Workload {
  /// How many of its latest puts a client keeps, to resend them under their original request ids.
  private static final int REMEMBERED = 8;

  /// The requests of one client.
  private static final class Session {
    ByteString clientId = WorkloadProtos.newClientId();
    final Deque<Resolver.Write> sent = new ArrayDeque<>();
    long requests;
    int number;
  }

  private final String key;
  private final Map<Integer, Session> sessions = new ConcurrentHashMap<>();

  RetryWorkload(int number) {
    key = "retry/" + number;
  }

  @Override
  public void step(WorkloadClient client) {
    Random random = client.random();
    var session = sessions.computeIfAbsent(client.process(), _ -> new Session());
    int dice = random.nextInt(10);
    if (dice < 3) {
      client.get(key);
    } else if (dice < 7 || session.sent.isEmpty()) {
      if (session.sent.size() == REMEMBERED && session.sent.removeFirst().isUnknown()) {
        // Under the old id, the next requests would acknowledge the unresolved one.
        session.clientId = WorkloadProtos.newClientId();
        session.number++;
      }
      session.sent.addLast(next(client, session));
      client.send(session.sent.getLast());
    } else {
      client.send(List.copyOf(session.sent).get(random.nextInt(session.sent.size())));
    }
  }

  private Resolver.Write next(WorkloadClient client, Session session) {
    long id = ++session.requests;
    return client.repeatable(
        new Action.Put(key, client.unique(), Condition.NONE),
        session.number,
        WorkloadProtos.identity(session.clientId, id, Math.max(1, id - REMEMBERED)));
  }
}
