package io.ringhold.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.deploy.Rights;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// As much of Kubernetes as one look and one step need: objects at their paths. What is applied is
/// kept when there was nothing; an object that is there stays as it is, except for its status.
public final class ApiServer implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// Shared, because each new one has to inspect the classes of Kubernetes again.
  private static final KubernetesSerialization MODEL = new KubernetesSerialization();

  /// @param force whether fields of others are taken from them
  public record Applied(String path, boolean force, JsonNode object) {}

  public final List<Applied> applied = new CopyOnWriteArrayList<>();

  /// What was sent to be created, evictions too.
  public final List<JsonNode> created = new CopyOnWriteArrayList<>();

  private final Map<String, Status> refusals = new ConcurrentSkipListMap<>();
  private final Map<String, JsonNode> objects = new ConcurrentSkipListMap<>();
  private final Watches watches = new Watches();
  private final List<Call> calls = new ArrayList<>();
  private int taken;
  private Predicate<Call> allowed = _ -> true;
  private Predicate<Call> denied = _ -> false;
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
            .withOnlyHttpWatches(true)
            .build();
    client =
        new KubernetesClientBuilder().withKubernetesSerialization(MODEL).withConfig(config).build();
  }

  public KubernetesClient client() {
    return client;
  }

  /// Makes [#close] fail if any call was outside these rights.
  public ApiServer heldTo(Rights rights) {
    allowed = rights::allow;
    return this;
  }

  /// The calls since this was last asked.
  public synchronized List<Call> takeCalls() {
    List<Call> news = List.copyOf(calls.subList(taken, calls.size()));
    taken = calls.size();
    return news;
  }

  /// From now on, informers hear of no change.
  public synchronized void stallWatches() {
    watches.stall();
  }

  /// @param kinds as in its path, such as `services`
  public void put(String kinds, HasMetadata object) throws IOException {
    store(path(kinds, object), JSON.readTree(Serialization.asJson(object)));
  }

  /// As a person does, who has other rights than the operator.
  public void delete(HasMetadata object) throws IOException {
    remove(path(object.getPlural(), object));
  }

  private static String path(String kinds, HasMetadata object) {
    String namespace = object.getMetadata().getNamespace();
    return (object.getApiVersion().contains("/") ? "/apis/" : "/api/")
        + object.getApiVersion()
        + (namespace == null ? "" : "/namespaces/" + namespace)
        + "/%s/%s".formatted(kinds, object.getMetadata().getName());
  }

  /// A document that is no object.
  public void serve(String path, String json) throws IOException {
    objects.put(path, JSON.readTree(json));
  }

  /// Answers so for all paths with this part.
  public void refuse(String part, int code, String message) {
    refusals.put(part, new StatusBuilder().withCode(code).withMessage(message).build());
  }

  /// Refuses to write objects of this kind, as an admission policy does.
  public synchronized void denyWrites(String kinds) {
    denied = call -> call.isWrite() && call.resource().equals(kinds);
  }

  private synchronized JsonNode store(String path, JsonNode object) throws IOException {
    ObjectNode metadata = (ObjectNode) object.path("metadata");
    if (!metadata.has("uid")) {
      metadata.put("uid", "uid of " + path);
    }
    metadata.put("resourceVersion", Integer.toString(watches.version() + 1));
    watches.add(objects.put(path, object) == null ? "ADDED" : "MODIFIED", path, object);
    return object;
  }

  private synchronized void remove(String path) throws IOException {
    if (objects.remove(path) instanceof JsonNode gone) {
      watches.add("DELETED", path, gone);
    }
  }

  private synchronized void answer(HttpExchange call) throws IOException {
    URI uri = call.getRequestURI();
    String path = uri.getPath();
    Call asked = Call.of(call.getRequestMethod(), uri);
    calls.add(asked);
    if (denied.test(asked)) {
      Status denial = new StatusBuilder().withCode(403).withMessage("denied by a policy").build();
      send(call, denial.getCode(), Serialization.asJson(denial));
      return;
    }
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
      remove(path);
    } else if (asked.isWrite() && asked.resource().endsWith("/status")) {
      if (objects.get(parent(path)) instanceof ObjectNode owner) {
        ObjectNode next = owner.deepCopy();
        next.set("status", JSON.readTree(call.getRequestBody()).path("status"));
        there = store(parent(path), next);
      }
    } else if (call.getRequestMethod().equals("PATCH")) {
      JsonNode sent = JSON.readTree(call.getRequestBody());
      applied.add(
          new Applied(path, parameter(uri, "force").equals(Optional.of("true")), sent.deepCopy()));
      if (there == null) {
        // An apply that creates needs this right too.
        calls.add(Call.of("POST", uri));
        there = store(path, sent);
      }
    } else if (asked.verb().equals("watch")) {
      watches.open(
          call, Integer.parseInt(parameter(uri, "resourceVersion").orElseThrow()), selection(uri));
      return;
    } else if (asked.verb().equals("list")) {
      ObjectNode list = JSON.createObjectNode().put("kind", "List").put("apiVersion", "v1");
      list.putObject("metadata").put("resourceVersion", Integer.toString(watches.version()));
      var items = list.putArray("items");
      var selection = selection(uri);
      objects.forEach((at, object) -> {
        if (selection.test(at, object)) {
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

  private JsonNode create(String path, ObjectNode sent) throws IOException {
    created.add(sent.deepCopy());
    if (sent.remove("stringData") instanceof JsonNode texts) {
      ObjectNode data = sent.putObject("data");
      texts.forEachEntry(
          (key, text) -> data.put(key, text.asText().getBytes(StandardCharsets.UTF_8)));
    }
    return store(path + "/" + sent.at("/metadata/name").asText(), sent);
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

  /// Which objects, at which paths, a list or a watch asks for.
  private static BiPredicate<String, JsonNode> selection(URI uri) {
    Predicate<String> inPlace =
        Pattern.compile(uri.getPath().replaceFirst("/[^/]+$", "(/namespaces/[^/]+)?$0/[^/]+"))
            .asMatchPredicate();
    List<String[]> labels =
        parameter(uri, "labelSelector").stream()
            .flatMap(selector -> Stream.of(selector.split(",")))
            .map(label -> label.split("="))
            .toList();
    List<String[]> fields =
        parameter(uri, "fieldSelector").stream()
            .flatMap(selector -> Stream.of(selector.split(",")))
            .map(field -> field.split("="))
            .toList();
    return (path, object) ->
        inPlace.test(path)
            && fields.stream()
                .allMatch(
                    field -> object.at("/" + field[0].replace('.', '/')).asText().equals(field[1]))
            && labels.stream()
                .allMatch(label ->
                    object.at("/metadata/labels").path(label[0]).asText().equals(label[1]));
  }

  private static Optional<String> parameter(URI uri, String name) {
    return Stream.of(String.valueOf(uri.getQuery()).split("&"))
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .findAny();
  }

  private static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
    assertThat(calls.stream().filter(allowed.negate()))
        .as("calls that the chart forbids")
        .isEmpty();
  }
}
