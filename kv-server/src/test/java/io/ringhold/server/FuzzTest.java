package io.ringhold.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.json.JsonText;
import io.ringhold.json.MergePatch;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.cluster.AccessCommands;
import io.ringhold.server.cluster.ClusterDecision;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.KeyspaceAdminCommands;
import io.ringhold.server.cluster.States;
import io.ringhold.server.edge.http.HttpFuzz;
import io.ringhold.server.edge.kv.RequestMapper;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.PositionFuzz;
import io.ringhold.server.request.RequestLimits;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tokens.TokenIssuers;
import io.ringhold.sql.Sql;
import io.ringhold.sql.SqlException;
import io.ringhold.sql.SqlStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Bytes from outside are either refused with a documented error, or become something that every
/// node can read back. `make fuzz` generates them; the test replays those that it has kept.
public class FuzzTest {
  private static final ClusterState STATE =
      States.with(States.of(1, List.of("a"), List.of(List.of("a"))), AccessPolicy.NONE);
  private static final Keyspace KEYSPACE = STATE.keyspaces().getFirst();
  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final TokenIssuers ISSUERS =
      new TokenIssuers(
          Optional.of(RESOURCES.resolve("fuzz-issuers.json")),
          Timing.PRODUCTION,
          System::currentTimeMillis);

  @Test
  void theCorpusIsHandled() throws IOException {
    assertThat(Files.readAllLines(RESOURCES.resolve("fuzz-corpus.txt")))
        .isNotEmpty()
        .allSatisfy(line -> fuzzerTestOneInput(Base64.getDecoder().decode(line)));
  }

  /// Jazzer finds it by this name. The first byte says what the others are.
  public static void fuzzerTestOneInput(byte[] input) throws InterruptedException {
    if (input.length == 0) {
      return;
    }
    byte[] bytes = Arrays.copyOfRange(input, 1, input.length);
    try {
      switch (input[0] & 7) {
        case 0 -> batch(RequestMapper.write(BatchRequest.parseFrom(bytes)));
        case 1 -> scan(RequestMapper.scan(ScanRequest.parseFrom(bytes)));
        case 2 -> name(new String(bytes, UTF_8));
        case 3 -> token(new String(bytes, ISO_8859_1));
        case 4 -> json(new String(bytes, ISO_8859_1).split("\n", 2));
        case 5 -> sql(new String(bytes, UTF_8).split("\n", 2));
        case 6 -> batch(HttpFuzz.read(new String(bytes, ISO_8859_1)));
        default -> PositionFuzz.read(new String(bytes, UTF_8));
      }
    } catch (InvalidProtocolBufferException
        | TokenIssuers.Refused
        | JsonText.InvalidException
        | SqlException _) {
      // The node answers these with an error.
    } catch (Failure e) {
      assertThat(e.facts().kind()).isEqualTo(Failure.Kind.INVALID_ARGUMENT);
    }
  }

  /// An entry that followers cannot read would close their replicas.
  private static void batch(StrongWrite request) {
    var write = RequestLimits.command(KEYSPACE, request);
    write.operations().forEach(operation -> StorageKeys.hash(operation.key()));
    var entry = new LogEntry(1, List.of(write), true);
    assertThat(LogEntryCodec.decode(ByteBuffer.wrap(LogEntryCodec.encode(entry)))).isEqualTo(entry);
  }

  private static void scan(PagedScan.Options scan) {
    KeyRange range = RequestLimits.range(KEYSPACE, scan.start(), scan.end());
    assertThat(range.from().compareTo(KEYSPACE.range().from())).isNotNegative();
    assertThat(requireNonNull(range.to()).compareTo(requireNonNull(KEYSPACE.range().to())))
        .isNotPositive();
  }

  private static void name(String name) {
    for (ClusterDecision decision :
        List.of(
            AccessCommands.on(STATE).setUser(name, List.of()),
            AccessCommands.on(STATE).setRole(name, List.of()),
            KeyspaceAdminCommands.on(STATE, new KeyspaceAdminCommands.Ceiling(1, 1))
                .create(name, 1, 1))) {
      if (decision instanceof ClusterDecision.Accepted(var next)) {
        assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(next))).isEqualTo(next);
      }
    }
  }

  /// The parts come as lines of plain text, so that the fuzzer reaches the JSON in them.
  private static void token(String parts) throws TokenIssuers.Refused {
    String token =
        Arrays.stream(parts.split("\n", -1))
            .map(part ->
                Base64.getUrlEncoder().withoutPadding().encodeToString(part.getBytes(ISO_8859_1)))
            .collect(Collectors.joining("."));
    throw new AssertionError("a forged token was taken for " + ISSUERS.identity(token));
  }

  /// A value, and a pointer or a patch.
  private static void json(String[] lines) {
    JsonText value = JsonText.parse(Bytes.wrap(lines[0].getBytes(ISO_8859_1)));
    String change = lines[lines.length - 1];
    Optional<JsonText> result =
        change.startsWith("/")
            ? value.at(change)
            : Optional.of(MergePatch.apply(value, JsonText.parse(Bytes.utf8(change))));
    result.ifPresent(json -> assertThat(JsonText.tryParse(json.bytes())).isPresent());
  }

  /// A statement, and perhaps a cursor.
  private static void sql(String[] lines) throws InterruptedException {
    var _ =
        Sql.run(
            new Sql.Call(lines[0], List.of(), lines.length > 1 ? lines[1] : ""), _ -> new OneRow());
  }

  private record OneRow() implements SqlStore {
    private static final Entry ROW =
        new Entry(Bytes.utf8("k"), Bytes.utf8("{\"n\":1,\"t\":\"x\",\"o\":{\"r\":0.5}}"), 1, 0);

    @Override
    public int changesAtOnce() {
      return 1;
    }

    @Override
    public List<Entry> get(Bytes key) {
      return List.of(ROW);
    }

    @Override
    public Pages scan(KeyRange range, boolean reverse) {
      return List.of(List.of(ROW), List.<Entry>of()).iterator()::next;
    }

    @Override
    public void readSnapshot(String snapshot) {}

    @Override
    public String snapshot() {
      return "";
    }

    @Override
    public List<Optional<Entry>> getAgain(List<Bytes> keys) {
      return List.of(Optional.of(ROW));
    }

    @Override
    public boolean canGetAgain(int rows, long bytes) {
      return true;
    }

    @Override
    public boolean hasTransactions() {
      return true;
    }

    @Override
    public Optional<Change> writeAtomically(List<Change> changes) {
      return Optional.empty();
    }

    @Override
    public void awaitRetry() {}

    @Override
    public List<Change> write(List<Change> changes) {
      return List.of();
    }
  }
}
