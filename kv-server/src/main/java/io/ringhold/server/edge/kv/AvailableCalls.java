package io.ringhold.server.edge.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.Siblings;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.available.Change;
import io.ringhold.available.Contexts;
import io.ringhold.available.Outcome;
import io.ringhold.available.Policy;
import io.ringhold.available.Quorums;
import io.ringhold.available.Range;
import io.ringhold.available.Refusal;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.Verb;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.available.ShardId;
import io.ringhold.server.cluster.Available;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.Caller;
import io.ringhold.server.routing.KeyChecks;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.ReplicaMessages;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Direction;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The requests of clients to one AVAILABLE keyspace, whatever protocol they came by.
public final class AvailableCalls {
  private static final Receipt NO_RECEIPT = new Receipt(0, 0, 0);

  private final ServingNode node;
  private final Keyspace keyspace;
  private final Available available;
  private final Caller caller = Calls.caller();
  private final KeyChecks checks;
  private final Contexts contexts;

  AvailableCalls(ServingNode node, Keyspace keyspace) {
    this.node = node;
    this.keyspace = keyspace;
    available = Objects.requireNonNull(keyspace.available());
    checks = node.calls().checks(caller);
    contexts = new Contexts(HexFormat.of().parseHex(available.secret()));
  }

  public static Siblings get(ServingNode node, GetSiblingsRequest request)
      throws InterruptedException {
    Verb verb = request.getR() == 0 ? Verb.CONTEXT : Verb.CHOSEN_QUORUM;
    return new AvailableCalls(node, Keyspaces.named(node, request.getKeyspace(), verb))
        .get(request);
  }

  private Siblings get(GetSiblingsRequest request) throws InterruptedException {
    Bytes key = Requests.key(keyspace, request.getKey());
    Quorums quorums = quorums(request.getR(), 0);
    checks.beforeRead(keyspace.storageKey(key));
    return answer("get", key, node.available().read(call(key, quorums), key));
  }

  public static Siblings update(ServingNode node, UpdateRequest request)
      throws InterruptedException {
    Verb verb =
        switch (request.getChangeCase()) {
          case INCREMENT -> Verb.INCREMENT;
          case ADD, REMOVE -> Verb.ADD_AND_REMOVE;
          case PUT, DELETE, CHANGE_NOT_SET ->
              request.getW() == 0 ? Verb.CONTEXT : Verb.CHOSEN_QUORUM;
        };
    return new AvailableCalls(node, Keyspaces.named(node, request.getKeyspace(), verb))
        .update(request);
  }

  private Siblings update(UpdateRequest request) throws InterruptedException {
    Bytes key = Requests.key(keyspace, request.getKey());
    int valueBytes = request.getPut().size() + request.getAdd().size() + request.getRemove().size();
    if (valueBytes > keyspace.valueBytesMax()) {
      throw Errors.limit("the value", valueBytes, keyspace.valueBytesMax(), "bytes");
    }
    if (request.getChangeCase() == UpdateRequest.ChangeCase.DELETE && !request.getDelete()) {
      throw Errors.invalid("EMPTY_OPERATION", "the update has no change: delete is false");
    }
    if (request.getReplace() && !request.getContext().isEmpty()) {
      throw Errors.invalid("INVALID_CONTEXT", "give either a context or replace, not both");
    }
    Quorums quorums = quorums(0, request.getW());
    boolean removes = request.hasDelete() || request.hasRemove();
    boolean readsFirst =
        request.getContext().isEmpty()
            && (request.getReplace() || removes)
            && available.policy() != Policy.LAST_WRITE_WINS_MAY_LOSE_DATA;
    checks.beforeWrite(keyspace.storageKey(key), valueBytes, request.getReplace() || removes);

    VersionVector context =
        readsFirst ? current(key, request.getW()) : open(key, request.getContext());
    Change change = ReplicaMessages.change(request, context);
    Outcome outcome = node.available().write(call(key, quorums), key, change, node.nowMs());
    Siblings answer = answer("update", key, outcome);
    CallMemory.current().sends(answer.getSerializedSize());
    return answer;
  }

  private VersionVector current(Bytes key, int w) throws InterruptedException {
    Quorums quorums = quorums(Math.min(w, available.quorums().r()), 0);
    Outcome read = node.available().read(call(key, quorums), key);
    return done(key, read).siblings().vector();
  }

  private VersionVector open(Bytes key, String context) {
    if (context.isEmpty()) {
      return VersionVector.EMPTY;
    }
    Optional<VersionVector> opened;
    try {
      opened = contexts.open(key, Base64.getUrlDecoder().decode(context));
    } catch (IllegalArgumentException _) {
      opened = Optional.empty();
    }
    return opened.orElseThrow(() ->
        Errors.invalid(
            "INVALID_CONTEXT",
            "the context is damaged, or not that of key '%s' in keyspace %s; nothing was changed. Read the key again"
                .formatted(key, keyspace.name())));
  }

  /// @param r 0 for that of the keyspace; the same for `w`
  private Quorums quorums(int r, int w) {
    Quorums usual = available.quorums();
    for (int asked : new int[] {r, w}) {
      if (Integer.compareUnsigned(asked, usual.n()) > 0) {
        throw Errors.limit("the quorum", Integer.toUnsignedLong(asked), usual.n(), "replicas");
      }
    }
    return new Quorums(usual.n(), r == 0 ? usual.r() : r, w == 0 ? usual.w() : w);
  }

  private AvailableNode.Call call(Bytes key, Quorums quorums) {
    var id = new ShardId(keyspace.id(), Available.SHARDING.shardOf(key.array()));
    return new AvailableNode.Call(id, available, quorums, caller.deadline());
  }

  private Siblings answer(String verb, Bytes key, Outcome outcome) {
    var answer = Siblings.newBuilder();
    if (outcome instanceof Outcome.Done(var siblings) && checks.mayRead(keyspace, key)) {
      available
          .policy()
          .values(siblings)
          .forEach(value -> answer.addValues(ReplicaMessages.bytes(value)));
      answer.setContext(
          Base64.getUrlEncoder()
              .withoutPadding()
              .encodeToString(contexts.seal(key, siblings.vector())));
    }
    String result =
        switch (outcome) {
          case Outcome.Done _ -> "OK";
          case Outcome.NotApplied _ -> "NOT_APPLIED";
          case Outcome.Indeterminate _ -> "UNKNOWN";
        };
    checks.done(
        verb,
        keyspace.storageKey(key),
        result,
        answer.getValuesList().stream().mapToLong(ByteString::size).sum());
    var _ = done(key, outcome);
    return answer.build();
  }

  private Outcome.Done done(Bytes key, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done done -> done;
      case Outcome.Indeterminate(var why) -> throw Errors.unconfirmed(about(key) + why);
      case Outcome.NotApplied(Refusal(var kind, var reason, var remedy)) -> {
        String message = "%s%s. Nothing was changed; %s".formatted(about(key), reason, remedy);
        throw switch (kind) {
          case UNSUPPORTED -> Errors.wrongMode(message);
          case LIMIT_EXCEEDED -> Errors.invalid("LIMIT_EXCEEDED", message);
          case UNAVAILABLE -> Errors.tooFewReplicas(message);
        };
      }
    };
  }

  private String about(Bytes key) {
    return "key '%s' in keyspace %s: ".formatted(key, keyspace.name());
  }

  /// One page of one shard. The value of each row holds all values of its key: see [#entry].
  ///
  /// @param stale one replica is enough
  Answer.Page scan(int shard, Query.Scan query, boolean stale) throws InterruptedException {
    Quorums quorums = quorums(stale ? 1 : 0, 0);
    checks.beforeScan(query.range());
    Bytes end = Objects.requireNonNull(query.range().to());
    var range =
        new Range(
            new KeyRange(
                Keyspace.userKey(query.range().from()),
                Objects.equals(end, keyspace.range().to()) ? null : Keyspace.userKey(end)),
            query.direction() == Direction.REVERSE);
    var call =
        new AvailableNode.Call(
            new ShardId(keyspace.id(), shard), available, quorums, caller.deadline());
    List<Answer.Row> rows = new ArrayList<>();
    while (true) {
      Reply.Page page =
          node.available()
              .scan(call, new Request.GetRange(range, query.rows()))
              .orElseThrow(() ->
                  Errors.tooFewReplicas(
                      "fewer than R = %d replicas of shard %d of keyspace %s answer; try again, or ask for a stale scan"
                          .formatted(quorums.r(), shard, keyspace.name())));
      page.keys().forEach((key, siblings) -> add(rows, key, available.policy().values(siblings)));
      if (!rows.isEmpty() || !(page.next() instanceof Bytes next)) {
        return new Answer.Page(NO_RECEIPT, rows, page.next() != null);
      }
      range = range.startingAt(next); // the page had only deleted keys
    }
  }

  private void add(List<Answer.Row> rows, Bytes key, List<Bytes> values) {
    if (!values.isEmpty()) {
      var packed =
          Siblings.newBuilder().addAllValues(values.stream().map(ReplicaMessages::bytes).toList());
      rows.add(
          new Answer.Row(keyspace.storageKey(key), Bytes.wrap(packed.build().toByteArray()), 0));
    }
  }

  static Entry entry(Answer.Row row) {
    try {
      List<ByteString> values = Siblings.parseFrom(row.value().array()).getValuesList();
      return Responses.entry(row).toBuilder()
          .setValue(values.getFirst())
          .addAllSiblings(values.subList(1, values.size()))
          .build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("this node has packed it", e);
    }
  }
}
