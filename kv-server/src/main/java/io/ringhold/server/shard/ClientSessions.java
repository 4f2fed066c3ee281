package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Remembers the outcomes of each client's writes to a shard, so that a retry is applied only once.
///
/// A client's answers are kept until the client says that it will not retry them
/// (`acknowledged_below`, after RIFL, SOSP 2015). If a client has too many, or all answers exceed
/// [#ANSWER_BYTES_MAX] and it holds the most, its oldest answers are forgotten, and its requests up
/// to them are refused.
///
/// A client that has written nothing for [#IDLE_MS] of log time is forgotten, and so is the one
/// idle longest when there are more than [#CLIENTS_MAX]. What makes that safe is a watermark: a
/// request of an unknown client that was issued no later than the newest request of any forgotten
/// client may be a retry of something applied long ago, and is refused; so is one of a client that
/// was forgotten and came back, if it was issued no later than the watermark of that time.
///
/// A watermark in the future would refuse everybody. So a client whose clock is ahead counts as
/// busy until the time that it has named, and only [#CLIENTS_AHEAD_MAX] of them are let in.
///
/// Everything here is part of the replicated state: it depends on the log alone and travels with
/// flushes and checkpoints ([#encode]).
final class ClientSessions {
  static final long IDLE_MS = 3_600_000;
  static final int CLIENTS_MAX = 10_000;
  static final int ANSWERS_PER_CLIENT_MAX = 4_096;

  /// Roughly the most heap for the write results that are kept for all clients' retries. All
  /// replicas must count alike, so another limit needs another format of log entries.
  static final long ANSWER_BYTES_MAX = 4 * 1024 * 1024;

  /// The heap that a stored answer takes besides its own bytes.
  private static final int BYTES_AROUND_ANSWER = 100;

  /// A request is refused if it is dated more than this far after the shard's time.
  static final long CLOCK_AHEAD_MS_MAX = 60_000;

  /// A client counts as having a fast clock if it dates a request over this far after shard time.
  static final long CLOCK_AHEAD_MS_USUAL = 1_000;

  /// The most sessions of clients whose clock is over a second ahead. Evicting one makes the shard
  /// refuse new clients' requests dated up to its last, so there must always be others to evict.
  static final int CLIENTS_AHEAD_MAX = CLIENTS_MAX / 4;

  private static final Comparator<Session> IDLEST_FIRST =
      Comparator.comparingLong(Session::busyUntilMs).thenComparingLong(session -> session.turn);

  private static final byte FORMAT = 1;

  /// The sessions by client id, in the order of their last write, which is also the stored order.
  private final LinkedHashMap<Bytes, Session> clients = new LinkedHashMap<>();

  // These two sets are derived from `clients`, and are not stored.
  private final NavigableSet<Session> byIdleness = new TreeSet<>(IDLEST_FIRST);
  private final NavigableSet<Session> ahead = new TreeSet<>(IDLEST_FIRST);

  private long turns;
  private long forgottenIssuedAtMs = Long.MIN_VALUE;
  private long answerBytes;

  private static final class Session {
    final Bytes clientId;

    /// The answers by request id. They are encoded, because a batch has up to a thousand results.
    final TreeMap<Long, byte[]> answers = new TreeMap<>();

    /// Requests issued up to this time are refused: they may be retries from an evicted session.
    final long beganAboveIssuedAtMs;

    long floor;
    long newestIssuedAtMs = Long.MIN_VALUE;
    long lastWriteMs;
    long answerBytes;

    /// A sequence number that orders the sessions by their last write.
    long turn;

    Session(Bytes clientId, long beganAboveIssuedAtMs) {
      this.clientId = clientId;
      this.beganAboveIssuedAtMs = beganAboveIssuedAtMs;
    }

    long busyUntilMs() {
      return Math.max(lastWriteMs, newestIssuedAtMs);
    }

    void remember(long requestId, byte[] answer) {
      answers.put(requestId, answer);
      answerBytes += answer.length + BYTES_AROUND_ANSWER;
    }

    /// Drops the stored result with the lowest request id. Requests up to that id are then refused.
    void forgetOldest() {
      Map.Entry<Long, byte[]> oldest = answers.pollFirstEntry();
      floor = Math.max(floor, oldest.getKey() + 1);
      answerBytes -= oldest.getValue().length + BYTES_AROUND_ANSWER;
    }
  }

  sealed interface Verdict {
    record Apply() implements Verdict {}

    record Repeat(Outcome answer) implements Verdict {}

    record Refuse(String why) implements Verdict {}

    /// Another request has used the idempotency key.
    record KeyReused() implements Verdict {}

    /// The request is dated too far after the shard's time, and has not been applied before.
    record TooEarly(long aheadMs, long allowedMs) implements Verdict {}
  }

  Verdict judge(RequestIdentity request, EntryTime time) {
    Session session = clients.get(request.clientId());
    byte[] answer = session == null ? null : session.answers.get(request.requestId());
    if (answer != null) {
      return new Verdict.Repeat(OutcomeCodec.decode(ByteBuffer.wrap(answer)));
    }
    if (session != null && request.requestId() < session.floor) {
      return new Verdict.Refuse(
          "request ids of this client below %d are forgotten".formatted(session.floor));
    }
    if (!request.isTimed()) {
      return new Verdict.Apply();
    }
    long issuedAtMs = request.issuedAtMs();
    if (issuedAtMs <= (session == null ? forgottenIssuedAtMs : session.beganAboveIssuedAtMs)) {
      return new Verdict.Refuse(
          "the client is not known (any more), and its request is older than one of a forgotten client");
    }
    if (issuedAtMs > time.latestMs() + CLOCK_AHEAD_MS_MAX) {
      return new Verdict.TooEarly(issuedAtMs - time.latestMs(), CLOCK_AHEAD_MS_MAX);
    }
    long usualMs = time.nowMs() + CLOCK_AHEAD_MS_USUAL;
    return time.guardsWatermark() && issuedAtMs > usualMs && !hasRoomAfter(usualMs, session)
        ? new Verdict.TooEarly(issuedAtMs - time.nowMs(), CLOCK_AHEAD_MS_USUAL)
        : new Verdict.Apply();
  }

  private boolean hasRoomAfter(long usualMs, @Nullable Session session) {
    while (!ahead.isEmpty() && ahead.first().busyUntilMs() <= usualMs) {
      ahead.removeFirst();
    }
    return ahead.size() < CLIENTS_AHEAD_MAX || (session != null && ahead.contains(session));
  }

  void remember(RequestIdentity request, Outcome answer, EntryTime time) {
    Session session = clients.get(request.clientId());
    if (session == null) {
      session = new Session(request.clientId(), forgottenIssuedAtMs);
    } else {
      remove(session);
    }
    session.remember(request.requestId(), OutcomeCodec.encode(answer));
    session.floor = Math.max(session.floor, request.acknowledgedBelow());
    while (session.answers.firstKey() < session.floor
        || session.answers.size() > ANSWERS_PER_CLIENT_MAX) {
      session.forgetOldest();
    }
    session.newestIssuedAtMs = Math.max(session.newestIssuedAtMs, request.issuedAtMs());
    session.lastWriteMs = time.nowMs();
    add(session);
    forgetIdle(time);
  }

  private void add(Session session) {
    session.turn = turns++;
    clients.put(session.clientId, session);
    byIdleness.add(session);
    if (session.newestIssuedAtMs > session.lastWriteMs + CLOCK_AHEAD_MS_USUAL) {
      ahead.add(session);
    }
    answerBytes += session.answerBytes;
  }

  private void remove(Session session) {
    clients.remove(session.clientId);
    byIdleness.remove(session);
    ahead.remove(session);
    answerBytes -= session.answerBytes;
  }

  private void forgetIdle(EntryTime time) {
    while (true) {
      Session idlest =
          time.guardsWatermark() ? byIdleness.first() : clients.firstEntry().getValue();
      long idleSinceMs = time.guardsWatermark() ? idlest.busyUntilMs() : idlest.lastWriteMs;
      if (clients.size() <= CLIENTS_MAX && idleSinceMs + IDLE_MS >= time.nowMs()) {
        return;
      }
      forgottenIssuedAtMs = Math.max(forgottenIssuedAtMs, idlest.newestIssuedAtMs);
      remove(idlest);
    }
  }

  /// If the stored write results exceed 4 MiB, drops the oldest results of the clients with the
  /// most. It halves the allowance per client until they take at most 3 MiB, so it runs seldom.
  void limitAnswers() {
    if (answerBytes <= ANSWER_BYTES_MAX) {
      return;
    }
    for (long each = ANSWER_BYTES_MAX / 2; answerBytes > ANSWER_BYTES_MAX * 3 / 4; each /= 2) {
      for (Session session : clients.values()) {
        answerBytes -= session.answerBytes;
        while (session.answerBytes > each) {
          session.forgetOldest();
        }
        answerBytes += session.answerBytes;
      }
    }
  }

  int size() {
    return clients.size();
  }

  Bytes encode() {
    int bytes = 1 + Long.BYTES + Integer.BYTES;
    for (Session session : clients.values()) {
      bytes += RequestIdentity.CLIENT_ID_BYTES + 4 * Long.BYTES + Integer.BYTES;
      for (byte[] answer : session.answers.values()) {
        bytes += Long.BYTES + answer.length;
      }
    }
    ByteBuffer out = ByteBuffer.allocate(bytes);
    out.put(FORMAT).putLong(forgottenIssuedAtMs).putInt(clients.size());
    // The idlest session comes first, so that decoding restores the order.
    for (Session session : clients.values()) {
      out.put(session.clientId.toArray()).putLong(session.beganAboveIssuedAtMs);
      out.putLong(session.floor).putLong(session.newestIssuedAtMs).putLong(session.lastWriteMs);
      out.putInt(session.answers.size());
      session.answers.forEach((id, answer) -> out.putLong(id).put(answer));
    }
    return Bytes.wrap(out.array());
  }

  static ClientSessions decode(@Nullable Bytes encoded) {
    ClientSessions sessions = new ClientSessions();
    if (encoded == null || encoded.length() == 0) {
      return sessions;
    }
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    byte format = in.get();
    if (format != FORMAT) {
      throw new IllegalArgumentException("sessions of format " + format + ", known is " + FORMAT);
    }
    sessions.forgottenIssuedAtMs = in.getLong();
    int count = in.getInt();
    for (int i = 0; i < count; i++) {
      byte[] clientId = new byte[RequestIdentity.CLIENT_ID_BYTES];
      in.get(clientId);
      Session session = new Session(Bytes.wrap(clientId), in.getLong());
      session.floor = in.getLong();
      session.newestIssuedAtMs = in.getLong();
      session.lastWriteMs = in.getLong();
      int answers = in.getInt();
      for (int j = 0; j < answers; j++) {
        session.remember(in.getLong(), OutcomeCodec.encode(OutcomeCodec.decode(in)));
      }
      sessions.add(session);
    }
    return sessions;
  }
}
