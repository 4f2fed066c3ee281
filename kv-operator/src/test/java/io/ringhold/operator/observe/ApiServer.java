package io.ringhold.operator.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// As much of Kubernetes as one look and one step need: objects at their paths. What is applied is
/// kept when there was nothing; an object that is there stays as it is.
public final class ApiServer implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// @param force whether fields of others are taken from them
  public record Applied(String path, boolean force, JsonNode object) {}

  public final List<Applied> applied = new ArrayList<>();

  /// What was sent to be created, evictions too.
  public final List<JsonNode> created = new CopyOnWriteArrayList<>();

  private final Map<String, Status> refusals = new ConcurrentSkipListMap<>();
  private final Map<String, JsonNode> objects = new ConcurrentSkipListMap<>();
  private final HttpServer server;
  private final KubernetesClient client;

  public ApiServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    Config config =
        new ConfigBuilder(Config.empty())
            .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
            .withRequestRetryBackoffLimit(0)
            .build();
    client = new KubernetesClientBuilder().withConfig(config).build();
  }

  public KubernetesClient client() {
    return client;
  }

  /// @param kinds as in its path, such as `services`
  public void put(String kinds, HasMetadata object) throws IOException {
    String group =
        object.getApiVersion().contains("/")
            ? "/apis/" + object.getApiVersion()
            : "/api/" + object.getApiVersion();
    String namespace = object.getMetadata().getNamespace();
    put(
        group
            + (namespace == null ? "" : "/namespaces/" + namespace)
            + "/%s/%s".formatted(kinds, object.getMetadata().getName()),
        JSON.readTree(Serialization.asJson(object)));
  }

  /// A document that is no object.
  public void serve(String path, String json) throws IOException {
    objects.put(path, JSON.readTree(json));
  }

  /// Answers so for all paths with this part.
  public void refuse(String part, int code, String message) {
    refusals.put(part, new StatusBuilder().withCode(code).withMessage(message).build());
  }

  private JsonNode put(String path, JsonNode object) {
    ObjectNode metadata = (ObjectNode) object.path("metadata");
    if (!metadata.has("uid")) {
      metadata.put("uid", "uid of " + path);
    }
    metadata.put("resourceVersion", "1");
    objects.put(path, object);
    return object;
  }

  private void answer(HttpExchange call) throws IOException {
    String path = call.getRequestURI().getPath();
    for (var refusal : refusals.entrySet()) {
      if (path.contains(refusal.getKey())) {
        send(call, refusal.getValue().getCode(), Serialization.asJson(refusal.getValue()));
        return;
      }
    }
    JsonNode there = objects.get(path);
    if (call.getRequestMethod().equals("POST")) {
      there = create(path, (ObjectNode) JSON.readTree(call.getRequestBody()));
    } else if (call.getRequestMethod().equals("DELETE")) {
      objects.remove(path);
    } else if (call.getRequestMethod().equals("PATCH")) {
      JsonNode sent = JSON.readTree(call.getRequestBody());
      applied.add(
          new Applied(
              path, call.getRequestURI().getQuery().contains("force=true"), sent.deepCopy()));
      there = there == null ? put(path, sent) : there;
    } else if (there == null && isList(path)) {
      ObjectNode list = JSON.createObjectNode().put("kind", "List").put("apiVersion", "v1");
      var items = list.putArray("items");
      objects.forEach((at, object) -> {
        if (at.substring(0, at.lastIndexOf('/')).equals(path)) {
          items.add(object);
        }
      });
      there = list;
    }
    if (there == null) {
      send(call, 404, "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"code\":404}");
    } else {
      send(call, 200, there.toString());
    }
  }

  private JsonNode create(String path, ObjectNode sent) {
    created.add(sent.deepCopy());
    if (sent.remove("stringData") instanceof JsonNode texts) {
      ObjectNode data = sent.putObject("data");
      texts.forEachEntry(
          (key, text) -> data.put(key, text.asText().getBytes(StandardCharsets.UTF_8)));
    }
    return put(path + "/" + sent.at("/metadata/name").asText(), sent);
  }

  private static void send(HttpExchange call, int code, String json) throws IOException {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    call.getResponseHeaders().add("Content-Type", "application/json");
    // On a connection that stays open, each answer would wait for a delayed acknowledgement.
    call.getResponseHeaders().add("Connection", "close");
    call.sendResponseHeaders(code, body.length);
    call.getResponseBody().write(body);
    call.close();
  }

  private static boolean isList(String path) {
    return path.matches(".*/(pods|persistentvolumeclaims|nodes)");
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
  }
}
