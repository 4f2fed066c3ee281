package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.v1.AcquireLeaseRequest;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.Condition;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.Fence;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.RenewLeaseRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.WatchRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Every request that a node knows, made by whoever one likes: which are let in?
final class AccessMatrix {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  record Request(String name, MethodDescriptor<Message, Message> method, Message message) {}

  private final Map<String, Request> requests = new LinkedHashMap<>();

  /// @param inside begins the keys for which there are roles
  AccessMatrix(String inside, String outside) {
    keys(inside, "inside");
    keys(outside, "outside");
    add(
        "batch across",
        KvGrpc.getBatchMethod(),
        BatchRequest.newBuilder()
            .setScope(BatchRequest.Scope.PER_SHARD)
            .addOperations(operation(inside))
            .addOperations(operation(outside))
            .build());
    add(
        "fence outside",
        KvGrpc.getPutMethod(),
        PutRequest.newBuilder()
            .setKey(bytes(inside + "{t}"))
            .setCondition(
                Condition.newBuilder()
                    .setFence(Fence.newBuilder().setLease(bytes(outside + "{t}"))))
            .build());
    add("scan all", KvGrpc.getScanMethod(), ScanRequest.getDefaultInstance());
    add(
        "scan beyond",
        KvGrpc.getScanMethod(),
        ScanRequest.newBuilder()
            .setStart(bytes(inside))
            .setEnd(bytes(outside))
            .setReverse(true)
            .build());
    // By themselves these change nothing: they name an epoch that is long over, or nobody.
    Stream.of(AdminGrpc.getServiceDescriptor(), PeerGrpc.getServiceDescriptor())
        .flatMap(service -> service.getMethods().stream())
        .forEach(method -> add(method.getFullMethodName(), method, prototype(method)));
    Stream.of(KvGrpc.getClusterMapMethod(), KvGrpc.getMapMethod())
        .forEach(method -> add(method.getFullMethodName(), method, prototype(method)));
  }

  private void keys(String prefix, String where) {
    ByteString key = bytes(prefix + "1");
    var put = PutRequest.newBuilder().setKey(key).build();
    var get = GetRequest.newBuilder().setKey(key).build();
    add("put " + where, KvGrpc.getPutMethod(), put);
    add(
        "put if absent " + where,
        KvGrpc.getPutMethod(),
        put.toBuilder().setCondition(Condition.newBuilder().setIfAbsent(true)).build());
    add(
        "select " + where,
        KvGrpc.getSqlMethod(),
        sql("SELECT * FROM default WHERE key LIKE '%s%%'".formatted(prefix)));
    add(
        "upsert " + where,
        KvGrpc.getSqlMethod(),
        sql("UPSERT INTO default VALUES ('%s1', '')".formatted(prefix)));
    add(
        "insert " + where,
        KvGrpc.getSqlMethod(),
        sql("INSERT INTO default VALUES ('%s1', '')".formatted(prefix)));
    // With this position it ends at once, if it is let in.
    add(
        "watch " + where,
        KvGrpc.getWatchMethod(),
        WatchRequest.newBuilder()
            .setStart(bytes(prefix))
            .setEnd(bytes(prefix + "9"))
            .setPosition("?")
            .build());
    add(
        "acquire " + where,
        KvGrpc.getAcquireLeaseMethod(),
        AcquireLeaseRequest.newBuilder().setKey(key).setTtlMs(1_000).build());
    add(
        "renew " + where,
        KvGrpc.getRenewLeaseMethod(),
        RenewLeaseRequest.newBuilder().setKey(key).build());
    add("get " + where, KvGrpc.getGetMethod(), get);
    add(
        "delete " + where,
        KvGrpc.getDeleteMethod(),
        DeleteRequest.newBuilder().setKey(key).build());
    add(
        "batch " + where,
        KvGrpc.getBatchMethod(),
        BatchRequest.newBuilder().addOperations(operation(prefix)).build());
    add(
        "scan " + where,
        KvGrpc.getScanMethod(),
        ScanRequest.newBuilder().setStart(bytes(prefix)).setEnd(bytes(prefix + "9")).build());
    add(
        "put in a pipeline " + where,
        KvGrpc.getPipelineMethod(),
        PipelineRequest.newBuilder()
            .addRequests(PipelineRequest.One.newBuilder().setPut(put))
            .build());
    add(
        "get in a pipeline " + where,
        KvGrpc.getPipelineMethod(),
        PipelineRequest.newBuilder()
            .addRequests(PipelineRequest.One.newBuilder().setGet(get))
            .build());
  }

  private static BatchOperation operation(String prefix) {
    return BatchOperation.newBuilder()
        .setPut(BatchOperation.Put.newBuilder().setKey(bytes(prefix + "1")))
        .build();
  }

  private static SqlRequest sql(String statement) {
    return SqlRequest.newBuilder().setStatement(statement).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, UTF_8);
  }

  private static Message prototype(MethodDescriptor<?, ?> method) {
    var marshaller = (PrototypeMarshaller<?>) method.getRequestMarshaller();
    return (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
  }

  @SuppressWarnings("unchecked") // all are messages
  private void add(String name, MethodDescriptor<?, ?> method, Message message) {
    requests.put(name, new Request(name, (MethodDescriptor<Message, Message>) method, message));
  }

  List<String> names() {
    return List.copyOf(requests.keySet());
  }

  /// Adds a password to each call of a channel.
  static Channel as(Channel channel, String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(UTF_8);
    return with(channel, "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  static Channel with(Channel channel, String authorization) {
    var headers = new Metadata();
    headers.put(AUTHORIZATION, authorization);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// The names of all requests that are not refused with one of these codes.
  List<String> letIn(Channel caller, Status.Code... refusals) throws Exception {
    List<String> open = new ArrayList<>();
    for (Request request : requests.values()) {
      if (!List.of(refusals).contains(code(caller, request))) {
        open.add(request.name());
      }
    }
    return open;
  }

  private static Status.Code code(Channel caller, Request request) throws Exception {
    try {
      var answers =
          ClientCalls.blockingServerStreamingCall(
              caller,
              request.method(),
              CallOptions.DEFAULT.withDeadlineAfter(3, TimeUnit.SECONDS),
              request.message());
      Status.Code last = Status.Code.OK;
      while (answers.hasNext()) {
        if (answers.next() instanceof PipelineResponse some && some.getResponses(0).hasError()) {
          last =
              Status.fromCodeValue(
                      com.google.rpc.Status.parseFrom(some.getResponses(0).getError()).getCode())
                  .getCode();
        }
      }
      return last;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }
}
