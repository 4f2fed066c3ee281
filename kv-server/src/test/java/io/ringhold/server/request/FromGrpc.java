package io.ringhold.server.request;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.kv.RequestMapper;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.wire.RequestReader;
import java.util.List;

/// Requests of gRPC for the default keyspace, as far as they get before a back end.
public final class FromGrpc {
  private FromGrpc() {}

  public static Command.Write put(PutRequest request) {
    return RequestLimits.command(KeyspaceResolver.DEFAULT, RequestMapper.write(request));
  }

  static Command.Write delete(DeleteRequest request) {
    return RequestLimits.command(KeyspaceResolver.DEFAULT, RequestMapper.write(request));
  }

  public static List<Operation> operations(BatchRequest request) {
    return RequestLimits.command(KeyspaceResolver.DEFAULT, RequestMapper.write(request))
        .operations();
  }

  public static Bytes key(ByteString key) {
    return Keyspace.userKey(
        RequestLimits.storageKey(KeyspaceResolver.DEFAULT, RequestReader.bytes(key)));
  }

  public static KeyRange range(ByteString from, ByteString to) {
    return RequestLimits.range(
        KeyspaceResolver.DEFAULT, RequestReader.bytes(from), RequestReader.bytes(to));
  }
}
