package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.access.Permission;
import io.ringhold.server.edge.admin.AccessCalls;
import io.ringhold.server.edge.admin.ClusterAnswers;
import io.ringhold.server.edge.admin.ClusterVerbs;
import io.ringhold.server.edge.admin.Contents;
import io.ringhold.server.edge.admin.HealthReports;
import io.ringhold.server.edge.admin.KeyspaceCalls;
import io.ringhold.server.edge.admin.Locks;
import io.ringhold.server.edge.admin.Survey;
import io.ringhold.server.edge.calls.MetaLeader;
import io.ringhold.server.edge.calls.Methods;
import io.ringhold.server.node.NodeHolder;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The state of the cluster, keyspaces and drains. The answers are the messages of admin.proto.
record ClusterEndpoints(NodeHolder nodes) {
  Reply stats(Request request) throws InterruptedException {
    // The other nodes trust this one, so it must check what its caller may see.
    boolean isAdministrator =
        nodes.serving().view().state().access().permits(request.caller().who(), Permission.ADMIN);
    var asked =
        StatusRequest.newBuilder()
            .setSubjects(isAdministrator)
            .setTimeline(request.flag("timeline"))
            .setEvents(request.flag("events"))
            .setTransactions(request.flag("transactions"));
    Survey survey = Survey.of(nodes.serving(), asked.build());
    var answers =
        survey.byStore().values().stream()
            .sorted(Comparator.comparing(StatusResponse::getNode))
            .toList();
    return Reply.json(Map.of("nodes", plain(answers)));
  }

  Reply health() throws InterruptedException {
    return Reply.json(members(HealthReports.of(nodes.serving())));
  }

  Reply contents() throws InterruptedException {
    return Reply.json(members(Contents.of(nodes.serving())));
  }

  Reply locks() throws InterruptedException {
    return Reply.json(members(Locks.ofCluster(nodes.serving())));
  }

  Reply access() throws InterruptedException {
    return reply(
        AdminGrpc.getAccessMethod(),
        AccessRequest.getDefaultInstance(),
        (node, _) -> AccessCalls.list(node));
  }

  Reply describe() throws InterruptedException {
    return Reply.json(members(cluster()));
  }

  Reply keyspaces() throws InterruptedException {
    return Reply.json(Map.of("keyspaces", plain(cluster().getKeyspacesList())));
  }

  Reply createKeyspace(Request request) throws InterruptedException {
    var create =
        CreateKeyspaceRequest.newBuilder().setName(name(request)).setEpoch(cluster().getEpoch());
    return reply(AdminGrpc.getCreateKeyspaceMethod(), create.build(), KeyspaceCalls::create);
  }

  Reply dropKeyspace(Request request) throws InterruptedException {
    var drop =
        DropKeyspaceRequest.newBuilder().setName(name(request)).setEpoch(cluster().getEpoch());
    return reply(AdminGrpc.getDropKeyspaceMethod(), drop.build(), KeyspaceCalls::drop);
  }

  Reply drain(Request request) throws InterruptedException {
    return reply(AdminGrpc.getDrainNodeMethod(), node(request), ClusterVerbs::drain);
  }

  Reply undrain(Request request) throws InterruptedException {
    return reply(AdminGrpc.getUndrainNodeMethod(), node(request), ClusterVerbs::undrain);
  }

  private static String name(Request request) {
    request.refuse(
        "Look at the cluster before you retry", "Idempotency-Key", "If-Match", "If-None-Match");
    return new String(request.name().array(), UTF_8);
  }

  private NodeRequest node(Request request) throws InterruptedException {
    return NodeRequest.newBuilder().setNode(name(request)).setEpoch(cluster().getEpoch()).build();
  }

  private ClusterResponse cluster() throws InterruptedException {
    return MetaLeader.call(
        nodes.serving(),
        AdminGrpc.getClusterMethod(),
        ClusterRequest.getDefaultInstance(),
        (node, _) -> ClusterAnswers.of(node));
  }

  private <Q, A extends Message> Reply reply(
      MethodDescriptor<Q, A> method, Q request, Methods.Call<Q, A> verb)
      throws InterruptedException {
    return Reply.json(members(MetaLeader.call(nodes.serving(), method, request, verb)));
  }

  /// Not by protobuf's JsonFormat, which writes every 64-bit number as a string.
  private static Map<String, Object> members(Message message) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (var field : message.getDescriptorForType().getFields()) {
      if (message.getField(field) instanceof ByteString bytes) {
        Entries.put(members, field.getName(), Bytes.wrap(bytes.toByteArray()));
      } else if (!field.hasPresence() || message.hasField(field)) {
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
