package io.ringhold.server.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.Golden;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClientSessionsTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final int ANN = 1;
  private static final int BOB = 2;
  private static final int EVE = 3;

  private final ClientSessions sessions = new ClientSessions();

  @Test
  void anAnsweredRequestIsRepeated() {
    remember(request(ANN, 1, 0, NOW), NOW);
    assertThat(sessions.judge(request(ANN, 1, 0, NOW), at(NOW)))
        .isEqualTo(new ClientSessions.Verdict.Repeat(answer(1)));
    assertApplies(request(ANN, 2, 0, NOW), NOW);
    assertApplies(request(BOB, 1, 0, NOW), NOW);
  }

  @Test
  void anAcknowledgedRequestIsForgottenAndRefused() {
    remember(request(ANN, 1, 0, NOW), NOW);
    remember(request(ANN, 2, 2, NOW), NOW);
    assertRefused(request(ANN, 1, 0, NOW), NOW, "below 2 are forgotten");
    assertThat(sessions.judge(request(ANN, 2, 0, NOW), at(NOW)))
        .isInstanceOf(ClientSessions.Verdict.Repeat.class);
  }

  @Test
  void anAcknowledgementIsNeverTakenBack() {
    remember(request(ANN, 5, 5, NOW), NOW);
    remember(request(ANN, 6, 0, NOW), NOW);
    assertRefused(request(ANN, 4, 0, NOW), NOW, "below 5 are forgotten");
  }

  @Test
  void theOldestAnswerGoesWhenAClientHasTooMany() {
    for (int id = 1; id <= ClientSessions.ANSWERS_PER_CLIENT_MAX + 1; id++) {
      remember(request(ANN, id, 0, NOW), NOW);
    }
    assertRefused(request(ANN, 1, 0, NOW), NOW, "below 2 are forgotten");
    assertThat(sessions.judge(request(ANN, 2, 0, NOW), at(NOW)))
        .isEqualTo(new ClientSessions.Verdict.Repeat(answer(2)));
  }

  @Test
  void anIdleClientIsForgottenAndItsOldRequestsAreRefused() {
    remember(request(ANN, 1, 0, NOW), NOW);
    long later = NOW + ClientSessions.IDLE_MS;
    remember(request(BOB, 1, 0, later), later);
    assertThat(sessions.size()).isEqualTo(2);

    remember(request(BOB, 2, 0, later), later + 1);
    assertThat(sessions.size()).isEqualTo(1);
    assertRefused(request(ANN, 1, 0, NOW), later, "not known (any more)");
    assertApplies(request(ANN, 2, 0, NOW + 1), later);
  }

  @Test
  void theWatermarkRefusesUnknownClientsToo() {
    remember(request(ANN, 1, 0, NOW), NOW);
    long later = NOW + ClientSessions.IDLE_MS + 1;
    remember(request(BOB, 1, 0, later), later);
    assertRefused(request(EVE, 1, 0, NOW), later, "older than one of a forgotten client");
    assertApplies(request(EVE, 1, 0, NOW + 1), later);
    assertApplies(request(BOB, 2, 0, NOW), later);
  }

  @Test
  void theIdlestClientGoesWhenThereAreTooMany() {
    for (int client = 0; client <= ClientSessions.CLIENTS_MAX; client++) {
      remember(request(client, 1, 0, NOW + client), NOW + client);
    }
    assertThat(sessions.size()).isEqualTo(ClientSessions.CLIENTS_MAX);
    long later = NOW + ClientSessions.CLIENTS_MAX;
    assertRefused(request(0, 1, 0, NOW), later, "not known (any more)");
    assertThat(sessions.judge(request(1, 1, 0, NOW + 1), at(later)))
        .isInstanceOf(ClientSessions.Verdict.Repeat.class);
  }

  /// Else a retry would be applied twice when the client had written something newer meanwhile.
  @Test
  void aClientThatCameBackCannotRetryWhatWasForgottenOfIt() {
    remember(request(ANN, 1, 0, NOW), NOW);
    long later = NOW + ClientSessions.IDLE_MS + 1;
    remember(request(BOB, 1, 0, later), later);
    remember(request(ANN, 2, 1, later), later);
    assertRefused(request(ANN, 1, 0, NOW), later, "not known (any more)");
    assertApplies(request(ANN, 3, 0, NOW + 1), later);
  }

  @Test
  void askingAgainIsNotWriting() {
    remember(request(ANN, 1, 0, NOW), NOW);
    remember(request(BOB, 1, 0, NOW + 1), NOW + 1);
    assertThat(sessions.judge(request(ANN, 1, 0, NOW), at(NOW + 1)))
        .isInstanceOf(ClientSessions.Verdict.Repeat.class);
    long later = NOW + ClientSessions.IDLE_MS + 1;
    remember(request(EVE, 1, 0, later), later);
    assertRefused(request(ANN, 1, 0, NOW), later, "not known (any more)");
    assertThat(sessions.judge(request(BOB, 1, 0, NOW + 1), at(later)))
        .isInstanceOf(ClientSessions.Verdict.Repeat.class);
  }

  @Test
  void aClockThatIsTooFarAheadIsRefused() {
    long atTheLimit = NOW + ClientSessions.CLOCK_AHEAD_MS_MAX;
    assertApplies(request(ANN, 1, 0, atTheLimit), NOW);
    assertThat(sessions.judge(request(ANN, 1, 0, atTheLimit + 1), at(NOW)))
        .isEqualTo(new ClientSessions.Verdict.TooEarly(60_001, 60_000));
    assertApplies(request(ANN, 1, 0, atTheLimit + 1), NOW + 1);
  }

  @Test
  void aFloodOfClientsWithAFastClockKeepsNobodyElseOut() {
    assertThat(othersRefusedInAFlood(true)).isZero();
  }

  @Test
  void withoutTheGuardItIsCaughtThatTheyDo() {
    assertThat(othersRefusedInAFlood(false)).isPositive();
  }

  /// Four minutes of 250 new clients a second, dated 55 s ahead, each sent again 100 s later. The
  /// others' requests are a second old. A second replica is restarted now and then.
  private int othersRefusedInAFlood(boolean guardsWatermark) {
    ClientSessions restarted = new ClientSessions();
    Set<RequestIdentity> applied = new HashSet<>();
    int refused = 0;
    for (int i = 0; i < 60_000; i++) {
      long nowMs = NOW + 4L * i;
      var moment = new EntryTime(nowMs, nowMs, guardsWatermark);
      boolean isOther = i % 100 == 1;
      int key = i % 10 == 0 && i > 25_000 ? i - 24_998 : i;
      var request = request(key, 1, 1, isOther ? nowMs - 1_000 : NOW + 4L * key + 55_000);
      ClientSessions.Verdict verdict = sessions.judge(request, moment);
      assertThat(restarted.judge(request, moment)).isEqualTo(verdict);
      if (verdict instanceof ClientSessions.Verdict.Apply) {
        assertThat(applied.add(request)).as("applied once").isTrue();
        sessions.remember(request, answer(1), moment);
        restarted.remember(request, answer(1), moment);
      } else if (isOther) {
        refused++;
      }
      if (i % 20_011 == 0) {
        restarted = ClientSessions.decode(restarted.encode());
      }
    }
    assertThat(sessions.size()).isEqualTo(ClientSessions.CLIENTS_MAX);
    assertThat(restarted.encode()).isEqualTo(sessions.encode());
    return refused;
  }

  @Test
  void whenTooManyAreAheadOnlyFurtherOnesWait() {
    for (int client = 0; client < ClientSessions.CLIENTS_AHEAD_MAX; client++) {
      remember(request(client, 1, 0, NOW + 55_000), NOW);
    }
    assertThat(sessions.judge(request(-1, 1, 0, NOW + 3_000), at(NOW)))
        .isEqualTo(new ClientSessions.Verdict.TooEarly(3_000, 1_000));
    assertApplies(request(-1, 1, 0, NOW + 3_000), NOW + 2_000);
    assertApplies(request(ANN, 2, 0, NOW + 57_000), NOW + 2_000);
    assertApplies(request(-1, 1, 0, NOW + 100_000), NOW + 54_000);
  }

  @Test
  void aBusyClientWithASlowClockIsNotForgottenFirst() {
    for (int client = 2; client < 2 * ClientSessions.CLIENTS_MAX; client++) {
      remember(request(client, 1, 0, NOW + client), NOW + client);
      RequestIdentity slow = request(ANN, client, client, NOW + client - 600_000);
      assertApplies(slow, NOW + client);
      remember(slow, NOW + client);
    }
  }

  /// Batches have the largest answers.
  @Test
  void clientsThatNeverAcknowledgeCannotFillTheMemory() {
    int clients = 10;
    int requests = 4_000;
    for (int client = 1; client <= clients; client++) {
      for (int id = 1; id <= requests; id++) {
        sessions.remember(request(client, id, 0, NOW), batchAnswer(id), at(NOW));
        sessions.limitAnswers();
      }
      assertThat(sessions.encode().length()).isLessThan((int) ClientSessions.ANSWER_BYTES_MAX);
    }
    assertRefused(request(clients, 1, 0, NOW), NOW, "are forgotten");
    assertThat(sessions.judge(request(clients, requests, 0, NOW), at(NOW)))
        .isEqualTo(new ClientSessions.Verdict.Repeat(batchAnswer(requests)));
  }

  @Test
  void aClientThatHoldsLittleLosesNothingToOneThatHoldsMost() {
    int few = 100;
    for (int id = 1; id <= few; id++) {
      remember(request(ANN, id, 0, NOW), NOW);
    }
    for (int client = 2; client < 6; client++) {
      for (int id = 1; id <= ClientSessions.ANSWERS_PER_CLIENT_MAX; id++) {
        sessions.remember(request(client, id, 0, NOW), batchAnswer(id), at(NOW));
        sessions.limitAnswers();
      }
    }
    for (int id = 1; id <= few; id++) {
      assertThat(sessions.judge(request(ANN, id, 0, NOW), at(NOW)))
          .isEqualTo(new ClientSessions.Verdict.Repeat(answer(id)));
    }
  }

  /// As a replica does that was restarted in between.
  @Test
  void whatIsReadBackForgetsTheSameAnswers() {
    ClientSessions copy = new ClientSessions();
    for (int id = 1; id <= 10_000; id++) {
      for (ClientSessions each : List.of(sessions, copy)) {
        each.remember(request(id % 7, id, 0, NOW), batchAnswer(id), at(NOW));
        each.limitAnswers();
      }
      if (id % 997 == 0) {
        copy = ClientSessions.decode(copy.encode());
      }
    }
    assertThat(copy.encode()).isEqualTo(sessions.encode());
  }

  @Test
  void whatIsReadBackJudgesAndForgetsAlike() {
    remember(request(ANN, 1, 0, NOW), NOW);
    remember(request(BOB, 1, 0, NOW + 2), NOW + 2);
    remember(request(ANN, 2, 1, NOW + 3), NOW + 3);
    long later = NOW + ClientSessions.IDLE_MS + 3;

    ClientSessions copy = ClientSessions.decode(sessions.encode());
    assertThat(copy.encode()).isEqualTo(sessions.encode());
    for (ClientSessions each : List.of(sessions, copy)) {
      each.remember(request(EVE, 1, 0, later), answer(1), at(later));
      assertThat(each.size()).isEqualTo(2);
      assertThat(each.judge(request(BOB, 1, 0, NOW + 2), at(later)))
          .isInstanceOf(ClientSessions.Verdict.Refuse.class);
      assertThat(each.judge(request(ANN, 1, 0, NOW), at(later)))
          .isEqualTo(new ClientSessions.Verdict.Repeat(answer(1)));
    }
    assertThat(copy.encode()).isEqualTo(sessions.encode());
  }

  @Test
  void anEmptyAttachmentHoldsNoSessions() {
    assertThat(ClientSessions.decode(null).size()).isZero();
    assertThat(ClientSessions.decode(Bytes.EMPTY).size()).isZero();
  }

  @Test
  void sessionsHaveTheBytesTheyAlwaysHad() throws IOException {
    remember(request(EVE, 9, 0, NOW), NOW);
    long later = NOW + ClientSessions.IDLE_MS + 1;
    remember(request(ANN, 1, 0, later), later);
    sessions.remember(
        request(BOB, 4, 3, later + 1),
        new Outcome.ConditionFailed(new Receipt(2, 3, 8), 1, 77),
        at(later + 1));
    remember(request(ANN, 2, 0, later + 2), later + 2);
    Golden.check("sessions-v1", sessions.encode().toArray());
  }

  @Test
  void sessionsOfANewerFormatAreRefused() {
    byte[] newer = sessions.encode().toArray();
    newer[0] = 2;
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientSessions.decode(Bytes.wrap(newer)))
        .withMessageContaining("format 2, known is 1");
  }

  private static EntryTime at(long nowMs) {
    return new EntryTime(nowMs, nowMs, true);
  }

  private void remember(RequestIdentity request, long nowMs) {
    sessions.remember(request, answer(request.requestId()), at(nowMs));
  }

  private void assertApplies(RequestIdentity request, long nowMs) {
    assertThat(sessions.judge(request, at(nowMs))).isEqualTo(new ClientSessions.Verdict.Apply());
  }

  private void assertRefused(RequestIdentity request, long nowMs, String why) {
    assertThat(sessions.judge(request, at(nowMs)))
        .isInstanceOfSatisfying(
            ClientSessions.Verdict.Refuse.class, refuse -> assertThat(refuse.why()).contains(why));
  }

  private static Outcome answer(long requestId) {
    return new Outcome.Written(new Receipt(2, 3, requestId), 10 * requestId, List.of(true, false));
  }

  private static Outcome batchAnswer(long requestId) {
    return new Outcome.Written(
        new Receipt(2, 3, requestId), 1_000 * requestId, Collections.nCopies(1_000, true));
  }

  private static RequestIdentity request(
      int client, long id, long acknowledgedBelow, long issuedAtMs) {
    byte[] clientId = ByteBuffer.allocate(RequestIdentity.CLIENT_ID_BYTES).putInt(client).array();
    return new RequestIdentity(Bytes.wrap(clientId), id, acknowledgedBelow, issuedAtMs);
  }
}
