package io.ringhold.server.wire;

import static io.ringhold.server.wire.RequestReader.bytes;
import static io.ringhold.server.wire.Responses.wrap;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringhold.api.peer.v1.GossipMessage;
import io.ringhold.api.peer.v1.KeySiblings;
import io.ringhold.api.peer.v1.ReplicaReply;
import io.ringhold.api.peer.v1.ReplicaRequest;
import io.ringhold.api.peer.v1.ShardEpoch;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.available.Change;
import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.available.Gossip;
import io.ringhold.available.Range;
import io.ringhold.available.Refusal;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.available.Siblings;
import io.ringhold.available.SiblingsCodec;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.available.AvailableShardRequest;
import io.ringhold.server.available.ShardId;
import io.ringhold.server.failure.Errors;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Converts the replication and gossip messages of AVAILABLE keyspaces to and from gRPC. Decoding
/// throws an [IllegalArgumentException] for an invalid message.
public final class ReplicaMessages {
  private ReplicaMessages() {}

  public static ShardEpoch shard(int keyspaceId, int shard, long epoch) {
    return ShardEpoch.newBuilder()
        .setKeyspaceId(keyspaceId)
        .setShard(shard)
        .setEpoch(epoch)
        .build();
  }

  public static ReplicaRequest request(AvailableShardRequest ask) {
    var wire =
        ReplicaRequest.newBuilder()
            .setShard(shard(ask.shard().keyspaceId(), ask.shard().shard(), ask.epoch()));
    switch (ask.request()) {
      case Request.Reserve(boolean removes) -> wire.setReserve(true).setRemoves(removes);
      case Request.Issue(long ticket, var key, var change, long nowMs) ->
          wire.getIssueBuilder()
              .setTicket(ticket)
              .setNowAtMs(nowMs)
              .setUpdate(update(change).setKey(wrap(key)))
              .setContext(encoded(change.context()))
              .setRestores(change instanceof Change.Restore);
      case Request.Merge(var key, var siblings) -> wire.setMerge(row(key, siblings));
      case Request.Get(var key) -> wire.setGet(wrap(key));
      case Request.GetDigest(var key) -> wire.setGetDigest(wrap(key));
      case Request.GetStatus _ -> wire.setGetStatus(true);
      case Request.GetHashes(int node) -> wire.setGetHashes(node);
      case Request.GetPage(int leaf, var from, var digests) -> {
        var page = wire.getGetPageBuilder().setLeaf(leaf).setFrom(wrap(from));
        digests.forEach((key, digest) -> page.addKeys(wrap(key)).addDigests(digest));
      }
      case Request.GetRange(var range, int keysMax) ->
          wire.getGetRangeBuilder()
              .setStart(wrap(range.keys().from()))
              .setEnd(wrap(Objects.requireNonNullElse(range.keys().to(), Bytes.EMPTY)))
              .setReverse(range.reverse())
              .setLimit(keysMax);
      case Request.GetChanges(var after, var from) ->
          wire.getGetChangesBuilder()
              .setAfterSequence(after.sequence())
              .setAfterAtMs(after.atMs())
              .setFrom(wrap(from));
      case Request.GetKeys(var keys) ->
          wire.getGetKeysBuilder().addAllKeys(keys.stream().map(Responses::wrap).toList());
    }
    return wire.build();
  }

  public static AvailableShardRequest ask(ReplicaRequest wire) {
    Request request =
        switch (wire.getKindCase()) {
          case RESERVE -> new Request.Reserve(wire.getRemoves());
          case ISSUE -> {
            var issue = wire.getIssue();
            Bytes key = bytes(issue.getUpdate().getKey());
            Change change =
                issue.getRestores()
                    ? new Change.Restore(bytes(issue.getUpdate().getPut()))
                    : change(issue.getUpdate(), vector(issue.getContext()));
            yield new Request.Issue(issue.getTicket(), key, change, issue.getNowAtMs());
          }
          case MERGE ->
              new Request.Merge(
                  bytes(wire.getMerge().getKey()), siblings(wire.getMerge().getSiblings()));
          case GET -> new Request.Get(bytes(wire.getGet()));
          case GET_DIGEST -> new Request.GetDigest(bytes(wire.getGetDigest()));
          case GET_STATUS -> new Request.GetStatus();
          case GET_HASHES -> new Request.GetHashes(wire.getGetHashes());
          case GET_PAGE -> {
            var page = wire.getGetPage();
            Map<Bytes, Long> digests = new HashMap<>();
            for (int i = 0; i < page.getKeysCount(); i++) {
              digests.put(bytes(page.getKeys(i)), page.getDigests(i));
            }
            yield new Request.GetPage(page.getLeaf(), bytes(page.getFrom()), digests);
          }
          case GET_RANGE -> {
            var range = wire.getGetRange();
            Bytes to = range.getEnd().isEmpty() ? null : bytes(range.getEnd());
            yield new Request.GetRange(
                new Range(new KeyRange(bytes(range.getStart()), to), range.getReverse()),
                (int) range.getLimit());
          }
          case GET_CHANGES -> {
            var page = wire.getGetChanges();
            yield new Request.GetChanges(
                new Mark(page.getAfterSequence(), page.getAfterAtMs()), bytes(page.getFrom()));
          }
          case GET_KEYS -> new Request.GetKeys(keys(wire.getGetKeys().getKeysList()));
          case KIND_NOT_SET -> throw new IllegalArgumentException("a request of an unknown kind");
        };
    ShardEpoch shard = wire.getShard();
    return new AvailableShardRequest(
        new ShardId(shard.getKeyspaceId(), shard.getShard()), shard.getEpoch(), request);
  }

  private static UpdateRequest.Builder update(Change change) {
    var wire = UpdateRequest.newBuilder();
    return switch (change) {
      case Change.Put(var value, _) -> wire.setPut(wrap(value));
      case Change.Restore(var value) -> wire.setPut(wrap(value));
      case Change.Delete _ -> wire.setDelete(true);
      case Change.Increment(long by) -> wire.setIncrement(by);
      case Change.Add(var element) -> wire.setAdd(wrap(element));
      case Change.Remove(var element, _) -> wire.setRemove(wrap(element));
    };
  }

  public static Change change(UpdateRequest wire, VersionVector context) {
    return switch (wire.getChangeCase()) {
      case PUT -> new Change.Put(bytes(wire.getPut()), context);
      case DELETE -> new Change.Delete(context);
      case INCREMENT -> new Change.Increment(wire.getIncrement());
      case ADD -> new Change.Add(bytes(wire.getAdd()));
      case REMOVE -> new Change.Remove(bytes(wire.getRemove()), context);
      case CHANGE_NOT_SET ->
          throw Errors.invalid(
              "EMPTY_OPERATION", "the update needs one of put, delete, increment, add and remove");
    };
  }

  public static ReplicaReply reply(Reply reply) {
    var wire = ReplicaReply.newBuilder();
    switch (reply) {
      case Reply.Ticket(long number, boolean catchingUp) ->
          wire.setTicket(number).setCatchingUp(catchingUp);
      case Reply.State(var siblings) -> wire.setState(encoded(siblings));
      case Reply.Merged _ -> wire.setMerged(true);
      case Reply.Digest(long hash, var vector) ->
          wire.getDigestBuilder().setHash(hash).setVector(encoded(vector));
      case Reply.Status(long counter, var seen, long root) ->
          wire.getStatusBuilder().setCounter(counter).setVector(encoded(seen)).setHash(root);
      case Reply.Hashes(var children) -> wire.getHashesBuilder().addAllChildren(children);
      case Reply.Page(var keys, var next) -> {
        var page = wire.getPageBuilder();
        keys.forEach((key, siblings) -> page.addKeys(row(key, siblings)));
        if (next != null) {
          page.setNext(wrap(next));
        }
      }
      case Reply.Changes(var keys, var next, var now, boolean hasAllRemovals) -> {
        var page =
            wire.getChangesBuilder()
                .addAllKeys(keys.stream().map(Responses::wrap).toList())
                .setSequence(now.sequence())
                .setAtMs(now.atMs())
                .setHasAllRemovals(hasAllRemovals);
        if (next != null) {
          page.setNext(wrap(next));
        }
      }
      case Reply.Refused(var refusal) ->
          wire.getOverLimitBuilder().setReason(refusal.reason()).setRemedy(refusal.remedy());
      case Reply.WrongEpoch(long epoch) -> wire.setWrongEpoch(epoch);
      case Reply.Unknown _ -> {}
    }
    return wire.build();
  }

  public static Reply reply(ReplicaReply wire) {
    return switch (wire.getKindCase()) {
      case TICKET -> new Reply.Ticket(wire.getTicket(), wire.getCatchingUp());
      case STATE -> new Reply.State(siblings(wire.getState()));
      case MERGED -> new Reply.Merged();
      case DIGEST ->
          new Reply.Digest(wire.getDigest().getHash(), vector(wire.getDigest().getVector()));
      case STATUS -> {
        var status = wire.getStatus();
        yield new Reply.Status(status.getCounter(), vector(status.getVector()), status.getHash());
      }
      case HASHES -> new Reply.Hashes(wire.getHashes().getChildrenList());
      case PAGE -> {
        var page = wire.getPage();
        Map<Bytes, Siblings> keys = new LinkedHashMap<>();
        page.getKeysList()
            .forEach(row -> keys.put(bytes(row.getKey()), siblings(row.getSiblings())));
        yield new Reply.Page(keys, page.hasNext() ? bytes(page.getNext()) : null);
      }
      case CHANGES -> {
        var page = wire.getChanges();
        yield new Reply.Changes(
            keys(page.getKeysList()),
            page.hasNext() ? bytes(page.getNext()) : null,
            new Mark(page.getSequence(), page.getAtMs()),
            page.getHasAllRemovals());
      }
      case OVER_LIMIT -> {
        var over = wire.getOverLimit();
        yield new Reply.Refused(
            new Refusal(Refusal.Kind.LIMIT_EXCEEDED, over.getReason(), over.getRemedy()));
      }
      case WRONG_EPOCH -> new Reply.WrongEpoch(wire.getWrongEpoch());
      case KIND_NOT_SET -> new Reply.Unknown();
    };
  }

  public static GossipMessage gossip(Gossip.Message message) {
    var wire =
        GossipMessage.newBuilder()
            .setProber(message.prober())
            .setTarget(message.target())
            .setAck(message.isAck());
    for (Gossip.Rumour rumour : message.rumours()) {
      wire.addRumoursBuilder()
          .setStoreId(rumour.member())
          .setIncarnation(rumour.incarnation())
          .setSuspected(rumour.suspected());
    }
    return wire.build();
  }

  public static Gossip.Message gossip(String from, GossipMessage wire) {
    List<Gossip.Rumour> rumours =
        wire.getRumoursList().stream()
            .map(rumour ->
                new Gossip.Rumour(
                    rumour.getStoreId(), rumour.getIncarnation(), rumour.getSuspected()))
            .toList();
    return new Gossip.Message(from, wire.getProber(), wire.getTarget(), wire.getAck(), rumours);
  }

  private static List<Bytes> keys(List<ByteString> wire) {
    return wire.stream().map(RequestReader::bytes).toList();
  }

  private static KeySiblings row(Bytes key, Siblings siblings) {
    return KeySiblings.newBuilder().setKey(wrap(key)).setSiblings(encoded(siblings)).build();
  }

  private static ByteString encoded(Siblings siblings) {
    return UnsafeByteOperations.unsafeWrap(SiblingsCodec.encode(Bytes.EMPTY, siblings));
  }

  private static ByteString encoded(VersionVector vector) {
    return UnsafeByteOperations.unsafeWrap(SiblingsCodec.encode(vector));
  }

  private static Siblings siblings(ByteString bytes) {
    return SiblingsCodec.decode(Bytes.EMPTY, bytes.toByteArray());
  }

  private static VersionVector vector(ByteString bytes) {
    return SiblingsCodec.decodeVector(bytes.toByteArray());
  }
}
