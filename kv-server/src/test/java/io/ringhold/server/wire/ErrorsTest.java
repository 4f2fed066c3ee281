package io.ringhold.server.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.FromGrpc;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// Every error that a node can give, against the table that users are promised.
class ErrorsTest {
  private static final Path PROMISES = Path.of("../docs/guarantees.md");
  private static final Receipt RECEIPT = new Receipt(3, 2, 9);
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  /// @param retry whether the same request may simply be sent again
  private record Promise(Status.Code status, boolean retry) {}

  @Test
  void theTableOfPromisesNamesEveryErrorAndNoOther() throws IOException {
    Map<String, Promise> given = new TreeMap<>();
    for (StatusRuntimeException error : errors()) {
      given.put(ErrorReader.info(error).orElseThrow().getReason(), promise(error));
    }
    assertThat(given).isEqualTo(promised());
  }

  @Test
  void everyErrorIsOfOurDomain() {
    for (StatusRuntimeException error : errors()) {
      assertThat(ErrorReader.info(error).orElseThrow().getDomain()).isEqualTo("ringhold.io");
    }
  }

  @Test
  void anErrorThatWasNotWrittenHereHasNoInfo() {
    assertThat(ErrorReader.info(Status.UNAVAILABLE.asRuntimeException())).isEmpty();
  }

  @Test
  void errorsNameWhatAProgramNeeds() {
    assertThat(metadata(Errors.conditionFailed(new Outcome.ConditionFailed(RECEIPT, 4, 77))))
        .isEqualTo(Map.of("operation", "4", "current_version", "77", "shard", "3", "index", "9"));
    var notLeader = new Refusal(Refusal.Reason.NOT_LEADER, "b leads", "b");
    assertThat(metadata(Errors.refused(notLeader))).isEqualTo(Map.of("leader", "b"));
    assertThat(metadata(Errors.sessionExpired(new Outcome.SessionExpired(RECEIPT, "old", 7))))
        .isEqualTo(Map.of("shard", "3", "shard_time_ms", "7"));
  }

  private static List<StatusRuntimeException> errors() {
    List<Failure> errors = new ArrayList<>();
    for (Refusal.Reason reason : Refusal.Reason.values()) {
      errors.add(Errors.refused(Refusal.of(reason, "why")));
    }
    errors.add(Errors.historyGone(0, 1));
    errors.add(Errors.snapshotEnded("a"));
    errors.add(Errors.newerThanSnapshot("a"));
    errors.add(Errors.invalid("DUPLICATE_KEY", "twice"));
    errors.add(Errors.invalid("INVALID_POSITION", "damaged"));
    errors.add(Errors.invalid("INVALID_LEASE", "another tag"));
    for (long cause = Outcome.ConditionFailed.LEASED; cause < 0; cause++) {
      errors.add(Errors.conditionFailed(new Outcome.ConditionFailed(RECEIPT, 0, cause)));
    }
    errors.add(Errors.notReady("starting"));
    errors.add(Errors.wrongMode("STRONG"));
    errors.add(Errors.tooFewReplicas("W = 2"));
    errors.add(Errors.invalid("INVALID_CONTEXT", "of another key"));
    errors.add(Errors.denied("for nodes"));
    errors.add(Errors.overQuota("too many", Duration.ofSeconds(1)));
    errors.add(Errors.keyspaceFull("full"));
    errors.add(Errors.invalid("INVALID_SQL", "JOIN"));
    errors.add(Errors.verbRefused("KEY_EXISTS", "k"));
    errors.add(Errors.unfinishedStatement(1, Errors.keyspaceFull("full")));
    errors.add(Errors.unauthenticated("who?"));
    errors.add(Errors.indeterminate("lost"));
    errors.add(Errors.metaUnavailable("no majority"));
    errors.add(Errors.conditionFailed(new Outcome.ConditionFailed(RECEIPT, 0, 0)));
    errors.add(Errors.sessionExpired(new Outcome.SessionExpired(RECEIPT, "old", 7)));
    errors.add(Errors.clockAhead(new Outcome.ClockAhead(RECEIPT, "by 70 s", 10_000)));
    errors.add(Errors.invalid("CROSS_SHARD_BATCH", "two shards"));
    errors.add(refusal(() -> FromGrpc.key(ByteString.EMPTY)));
    errors.add(refusal(() -> FromGrpc.key(ByteString.copyFrom(new byte[5_000]))));
    errors.add(refusal(() -> FromGrpc.operations(BatchRequest.getDefaultInstance())));
    errors.add(
        refusal(() ->
            FromGrpc.operations(
                BatchRequest.newBuilder()
                    .addOperations(BatchOperation.getDefaultInstance())
                    .build())));
    errors.add(refusal(() -> FromGrpc.range(KEY, ByteString.copyFromUtf8("a"))));
    errors.add(Errors.unknownKeyspace("nobody's"));
    var noIdentity = io.ringhold.api.v1.RequestIdentity.getDefaultInstance();
    errors.add(
        refusal(() ->
            FromGrpc.put(PutRequest.newBuilder().setKey(KEY).setIdentity(noIdentity).build())));
    return errors.stream().map(GrpcErrors::of).toList();
  }

  private static Failure refusal(ThrowingCallable call) {
    return Objects.requireNonNull(catchThrowableOfType(Failure.class, call));
  }

  private static Promise promise(StatusRuntimeException error) {
    var details = Objects.requireNonNull(StatusProto.fromThrowable(error)).getDetailsList();
    return new Promise(
        error.getStatus().getCode(), details.stream().anyMatch(ErrorsTest::saysWhenToRetry));
  }

  private static boolean saysWhenToRetry(Any detail) {
    return detail.is(RetryInfo.class);
  }

  private static Map<String, String> metadata(Failure failure) {
    return ErrorReader.info(GrpcErrors.of(failure)).orElseThrow().getMetadataMap();
  }

  /// Rows of `| reasons | status | applied? | what to do |`; what may be retried begins with that
  /// word.
  private static Map<String, Promise> promised() throws IOException {
    String errors = Files.readString(PROMISES).split("## Errors", 2)[1];
    Map<String, Promise> promises = new TreeMap<>();
    for (String line : errors.lines().filter(line -> line.startsWith("| `")).toList()) {
      List<String> cells = Arrays.stream(line.split("\\|", -1)).map(String::strip).toList();
      Promise promise =
          new Promise(Status.Code.valueOf(cells.get(2)), cells.get(4).startsWith("retry"));
      Pattern.compile("`([A-Z_]+)`")
          .matcher(cells.get(1))
          .results()
          .map((MatchResult reason) -> reason.group(1))
          .forEach(reason -> promises.put(reason, promise));
    }
    return promises;
  }
}
