package io.ringhold.server.edge.http;

import io.vertx.core.MultiMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// One HTTP method on one path, and all that a request for it may contain. Anything else is
/// refused: a condition or a keyspace that is ignored would change other data than the caller
/// meant.
///
/// @param path the path below the root of the API. A star stands for the rest of it
/// @param mayBeEmpty the parameters whose empty value has a meaning
/// @param conditions those of [#CONDITIONS] that the route obeys
/// @param advice what to do instead of sending another condition
record Route(
    String method,
    String path,
    Set<String> parameters,
    Set<String> mayBeEmpty,
    boolean takesBody,
    Set<String> conditions,
    String advice) {
  static final String IF_MATCH = "If-Match";
  static final String IF_NONE_MATCH = "If-None-Match";
  static final String IDEMPOTENCY_KEY = "Idempotency-Key";
  static final String CONTEXT = "Ringhold-Context";
  static final String CLUSTER_ID = "Ringhold-Cluster-Id";

  /// The headers that say whether, or to what, a request is applied.
  static final List<String> CONDITIONS =
      List.of(
          IF_MATCH,
          IF_NONE_MATCH,
          "If-Modified-Since",
          "If-Unmodified-Since",
          "If-Range",
          IDEMPOTENCY_KEY,
          CONTEXT,
          CLUSTER_ID);

  /// @param line such as `GET kv/range?level&prefix=`, where `=` marks a value that may be empty
  static Route of(String line) {
    List<String> words = List.of(line.split("[ ?&]", -1));
    List<String> parameters = words.subList(2, words.size());
    String method = words.getFirst();
    return new Route(
        method,
        words.get(1),
        names(parameters),
        names(parameters.stream().filter(one -> one.endsWith("=")).toList()),
        false,
        // Some clients send an idempotency key with every request. A read keeps its promise anyway.
        method.equals("GET") ? Set.of(CLUSTER_ID, IDEMPOTENCY_KEY) : Set.of(CLUSTER_ID),
        "Leave it out");
  }

  private static Set<String> names(List<String> parameters) {
    return parameters.stream()
        .map(one -> one.replace("=", ""))
        .collect(Collectors.toUnmodifiableSet());
  }

  Route withBody() {
    return new Route(method, path, parameters, mayBeEmpty, true, conditions, advice);
  }

  Route obeying(String... headers) {
    Set<String> all = new TreeSet<>(conditions);
    all.addAll(List.of(headers));
    return new Route(method, path, parameters, mayBeEmpty, takesBody, all, advice);
  }

  Route advising(String instead) {
    return new Route(method, path, parameters, mayBeEmpty, takesBody, conditions, instead);
  }

  /// Refuses a parameter that the route does not know, and an empty one, which is usually a
  /// variable that a script has not set.
  void requireParameter(String name, String value) {
    if (!parameters.contains(name)) {
      throw HttpErrors.invalid(
          "the parameter '%s' is unknown; nothing was done. This request takes %s"
              .formatted(name, new TreeSet<>(parameters)));
    }
    if (value.isEmpty() && !mayBeEmpty.contains(name)) {
      throw HttpErrors.invalid(
          "the parameter '%s' is empty; nothing was done. Give it a value, or leave it out"
              .formatted(name));
    }
  }

  void requireBody(int bytes) {
    if (bytes > 0 && !takesBody) {
      throw HttpErrors.invalid(
          "this request takes no body; nothing was done. Its URL takes the parameters %s"
              .formatted(new TreeSet<>(parameters)));
    }
  }

  void requireConditions(MultiMap headers) {
    for (String name : CONDITIONS) {
      if (!headers.contains(name)) {
        continue;
      }
      if (!conditions.contains(name)) {
        throw HttpErrors.unsupported(name, advice);
      }
      List<String> values = headers.getAll(name);
      // A user who may not read gets empty contexts, and may send them back.
      if (values.size() > 1 || (values.getFirst().isBlank() && !name.equals(CONTEXT))) {
        throw HttpErrors.invalid(
            "the header %s is empty or given twice; nothing was done. Send it once with a value, or leave it out"
                .formatted(name));
      }
    }
  }
}
