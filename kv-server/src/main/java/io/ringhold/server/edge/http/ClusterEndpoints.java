package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.HealthRequest;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.edge.admin.AdminService;
import io.ringhold.server.edge.admin.Survey;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;

/// The state of the cluster, keyspaces and drains. The answers are the messages of admin.proto.
record ClusterEndpoints(NodeHolder nodes, AdminService admin) {
  Reply stats() throws InterruptedException {
    ServingNode node = nodes.serving();
    Survey survey = Survey.of(node);
    var answers =
        survey.byStore().values().stream()
            .sorted(Comparator.comparing(StatusResponse::getNode))
            .toList();
    return Reply.json(Map.of("nodes", plain(answers)));
  }

  Reply health() {
    return reply(admin::health, HealthRequest.getDefaultInstance());
  }

  Reply describe() {
    return Reply.json(members(cluster()));
  }

  Reply keyspaces() {
    return Reply.json(Map.of("keyspaces", plain(cluster().getKeyspacesList())));
  }

  Reply createKeyspace(Request request) {
    return reply(
        admin::createKeyspace,
        CreateKeyspaceRequest.newBuilder()
            .setName(name(request))
            .setEpoch(cluster().getEpoch())
            .build());
  }

  Reply dropKeyspace(Request request) {
    return reply(
        admin::dropKeyspace,
        DropKeyspaceRequest.newBuilder()
            .setName(name(request))
            .setEpoch(cluster().getEpoch())
            .build());
  }

  Reply drain(Request request) {
    return reply(admin::drainNode, node(request));
  }

  Reply undrain(Request request) {
    return reply(admin::undrainNode, node(request));
  }

  private static String name(Request request) {
    request.refuse(
        "Look at the cluster before you retry", "Idempotency-Key", "If-Match", "If-None-Match");
    return new String(request.name().array(), UTF_8);
  }

  private NodeRequest node(Request request) {
    return NodeRequest.newBuilder().setNode(name(request)).setEpoch(cluster().getEpoch()).build();
  }

  private ClusterResponse cluster() {
    return call(admin::cluster, ClusterRequest.getDefaultInstance());
  }

  private static <Q, A extends Message> Reply reply(
      BiConsumer<Q, StreamObserver<A>> method, Q request) {
    return Reply.json(members(call(method, request)));
  }

  private static <Q, A> A call(BiConsumer<Q, StreamObserver<A>> method, Q request) {
    var answer = new CompletableFuture<A>();
    method.accept(
        request,
        new StreamObserver<>() {
          @Override
          public void onNext(A value) {
            answer.complete(value);
          }

          @Override
          public void onError(Throwable error) {
            answer.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {}
        });
    try {
      return answer.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StatusRuntimeException error ? error : e;
    }
  }

  /// Not by protobuf's JsonFormat, which writes every 64-bit number as a string.
  private static Map<String, Object> members(Message message) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (var field : message.getDescriptorForType().getFields()) {
      if (!field.hasPresence() || message.hasField(field)) {
        members.put(field.getName(), plain(message.getField(field)));
      }
    }
    return members;
  }

  private static Object plain(Object field) {
    return switch (field) {
      case Message message -> members(message);
      case List<?> list -> list.stream().map(ClusterEndpoints::plain).toList();
      case Descriptors.EnumValueDescriptor constant -> constant.getName();
      default -> field;
    };
  }
}
