package io.ringhold.operator.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.ResourceNames;
import java.io.IOException;

/// Reads the public keys (JWKS) that verify Kubernetes service account tokens. The operator hands
/// them to the nodes, which then need not reach the API server.
final class TokenKeysReader {
  private static final ObjectMapper JSON = new ObjectMapper();

  private TokenKeysReader() {}

  /// Returns the nodes' `issuers.json`: the Kubernetes token issuer, the audience and the keys.
  ///
  /// @throws IOException if the API server does not provide the keys
  static String read(KubeReader reader, KvCluster cluster) throws IOException {
    ObjectNode one = JSON.createObjectNode();
    one.set(
        "issuer", document(reader, "/.well-known/openid-configuration", "issuer").get("issuer"));
    one.put("audience", "ringhold://" + ResourceNames.clusterName(cluster));
    one.set("keys", document(reader, "/openid/v1/jwks", "keys"));
    ObjectNode all = JSON.createObjectNode();
    all.putArray("issuers").add(one);
    return JSON.writeValueAsString(all);
  }

  private static JsonNode document(KubeReader reader, String path, String field)
      throws IOException {
    try {
      JsonNode document = JSON.readTree(reader.document(path));
      if (!document.hasNonNull(field)) {
        throw new IOException("%s has no %s".formatted(path, field));
      }
      return document;
    } catch (KubernetesClientException e) {
      throw new IOException(
          path + ": " + (e.getStatus() == null ? e.getMessage() : e.getStatus().getMessage()), e);
    }
  }
}
