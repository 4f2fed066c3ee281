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
import io.ringhold.server.edge.admin.ClusterChangeCalls;
import io.ringhold.server.edge.admin.ClusterStateMapper;
import io.ringhold.server.edge.admin.HealthReports;
import io.ringhold.server.edge.admin.KeyspaceCalls;
import io.ringhold.server.edge.admin.KeyspaceTotals;
import io.ringhold.server.edge.admin.LeaseListing;
import io.ringhold.server.edge.admin.NodeStatusSurvey;
import io.ringhold.server.edge.calls.MetaLeaderRouter;
import io.ringhold.server.edge.calls.MethodTable;
import io.ringhold.server.node.NodeHolder;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// HTTP endpoints for cluster state, keyspaces and drains. They return admin.proto as JSON.
record ClusterEndpoints(NodeHolder nodes) {
  ApiResponse stats(ApiRequest request) throws InterruptedException {
    // The other nodes trust this one, so it must check what its caller may see.
    boolean isAdministrator =
        nodes.serving().view().state().access().permits(request.caller().who(), Permission.ADMIN);
    var asked =
        StatusRequest.newBuilder()
            .setSubjects(isAdministrator)
            .setTimeline(request.flag("timeline"))
            .setEvents(request.flag("events"))
            .setTransactions(request.flag("transactions"));
    NodeStatusSurvey survey = NodeStatusSurvey.of(nodes.serving(), asked.build());
    var answers =
        survey.byStore().values().stream()
            .sorted(Comparator.comparing(StatusResponse::getNode))
            .toList();
    return ApiResponse.json(Map.of("nodes", plain(answers)));
  }

  ApiResponse health() throws InterruptedException {
    return ApiResponse.json(members(HealthReports.of(nodes.serving())));
  }

  ApiResponse contents() throws InterruptedException {
    return ApiResponse.json(members(KeyspaceTotals.of(nodes.serving())));
  }

  ApiResponse locks() throws InterruptedException {
    return ApiResponse.json(members(LeaseListing.ofCluster(nodes.serving())));
  }

  ApiResponse access() throws InterruptedException {
    return reply(
        AdminGrpc.getAccessMethod(), AccessRequest.getDefaultInstance(), AccessCalls::list);
  }

  ApiResponse describe() throws InterruptedException {
    return ApiResponse.json(members(cluster()));
  }

  ApiResponse keyspaces() throws InterruptedException {
    return ApiResponse.json(Map.of("keyspaces", plain(cluster().getKeyspacesList())));
  }

  ApiResponse createKeyspace(ApiRequest request) throws InterruptedException {
    var create =
        CreateKeyspaceRequest.newBuilder().setName(name(request)).setEpoch(cluster().getEpoch());
    return reply(AdminGrpc.getCreateKeyspaceMethod(), create.build(), KeyspaceCalls::create);
  }

  ApiResponse dropKeyspace(ApiRequest request) throws InterruptedException {
    var drop =
        DropKeyspaceRequest.newBuilder().setName(name(request)).setEpoch(cluster().getEpoch());
    return reply(AdminGrpc.getDropKeyspaceMethod(), drop.build(), KeyspaceCalls::drop);
  }

  ApiResponse drain(ApiRequest request) throws InterruptedException {
    return reply(AdminGrpc.getDrainNodeMethod(), node(request), ClusterChangeCalls::drain);
  }

  ApiResponse undrain(ApiRequest request) throws InterruptedException {
    return reply(AdminGrpc.getUndrainNodeMethod(), node(request), ClusterChangeCalls::undrain);
  }

  private static String name(ApiRequest request) {
    return new String(request.name().array(), UTF_8);
  }

  private NodeRequest node(ApiRequest request) throws InterruptedException {
    return NodeRequest.newBuilder().setNode(name(request)).setEpoch(cluster().getEpoch()).build();
  }

  private ClusterResponse cluster() throws InterruptedException {
    return MetaLeaderRouter.call(
        nodes.serving(),
        AdminGrpc.getClusterMethod(),
        ClusterRequest.getDefaultInstance(),
        (node, _) -> ClusterStateMapper.of(node));
  }

  private <Q, A extends Message> ApiResponse reply(
      MethodDescriptor<Q, A> method, Q request, MethodTable.Call<Q, A> verb)
      throws InterruptedException {
    return ApiResponse.json(members(MetaLeaderRouter.call(nodes.serving(), method, request, verb)));
  }

  /// Converts a message to a map for JSON. JsonFormat would write 64-bit numbers as strings.
  private static Map<String, Object> members(Message message) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (var field : message.getDescriptorForType().getFields()) {
      if (message.getField(field) instanceof ByteString bytes) {
        EntryJson.put(members, field.getName(), Bytes.wrap(bytes.toByteArray()));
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
