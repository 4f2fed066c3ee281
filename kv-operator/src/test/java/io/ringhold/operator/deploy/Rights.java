package io.ringhold.operator.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringhold.operator.observe.Call;
import java.util.Set;

/// What the operator's chart allows.
///
/// @param namespaces its `watchNamespaces`; empty for all
public record Rights(Set<String> namespaces) {
  private static final JsonNode CLUSTERS =
      Checkout.document("helm/kv-operator/files/rbac/clusters.yaml");
  private static final JsonNode MACHINES =
      Checkout.document("helm/kv-operator/files/rbac/machines.yaml");

  /// Kubernetes gives these to each service account, as `system:service-account-issuer-discovery`.
  private static final Set<String> DISCOVERY =
      Set.of("get /.well-known/openid-configuration", "get /openid/v1/jwks");

  public static Rights in(String... namespaces) {
    return new Rights(Set.of(namespaces));
  }

  public boolean allow(Call call) {
    boolean bound = namespaces.isEmpty() || namespaces.contains(call.namespace());
    return DISCOVERY.contains(call.what())
        || grants(MACHINES, call)
        || (bound && grants(CLUSTERS, call));
  }

  private static boolean grants(JsonNode rules, Call call) {
    return rules
        .valueStream()
        .anyMatch(rule ->
            has(rule.path("apiGroups"), call.group())
                && has(rule.path("resources"), call.resource())
                && has(rule.path("verbs"), call.verb()));
  }

  private static boolean has(JsonNode list, String word) {
    return list.valueStream().map(JsonNode::asText).anyMatch(x -> x.equals(word) || x.equals("*"));
  }
}
