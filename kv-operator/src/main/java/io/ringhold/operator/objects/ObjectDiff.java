package io.ringhold.operator.objects;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Set;

/// Checks whether a live Kubernetes object matches the desired one. It compares only the desired
/// fields, because Kubernetes adds defaults, keeps the fields of others and normalizes quantities.
public final class ObjectDiff {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> QUANTITIES = Set.of("requests", "limits", "divisor");

  /// The precision to which Kubernetes rounds quantities up.
  private static final BigDecimal MILLI = new BigDecimal("0.001");

  private ObjectDiff() {}

  public static boolean isNone(HasMetadata wanted, HasMetadata actual) {
    return wanted.equals(actual) || holds(tree(actual), tree(wanted), false);
  }

  private static JsonNode tree(HasMetadata object) {
    try {
      return JSON.readTree(Serialization.asJson(object));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Whether every non-empty field of `wanted` has the same value in the live JSON `actual`. If
  /// `quantity` is true, the values are resource quantities, and are compared as numbers.
  private static boolean holds(JsonNode actual, JsonNode wanted, boolean quantity) {
    if (wanted.isObject()) {
      return wanted.properties().stream()
          .allMatch(field ->
              isEmpty(field.getValue())
                  || holds(
                      actual.path(field.getKey()),
                      field.getValue(),
                      quantity || QUANTITIES.contains(field.getKey())));
    }
    if (wanted.isArray()) {
      if (!actual.isArray() || actual.size() != wanted.size()) {
        return false;
      }
      for (int i = 0; i < wanted.size(); i++) {
        if (!holds(actual.get(i), wanted.get(i), quantity)) {
          return false;
        }
      }
      return true;
    }
    return wanted.asText().equals(actual.asText())
        || (quantity && sameQuantity(wanted.asText(), actual.asText()));
  }

  /// Whether a desired value is empty, and so is not compared: Kubernetes omits or defaults it. A
  /// field that a user has emptied is noticed anyway, as it changes the template's hash annotation.
  private static boolean isEmpty(JsonNode wanted) {
    return wanted.isNull()
        || (wanted.isContainerNode() ? wanted.isEmpty() : wanted.asText().isEmpty());
  }

  /// Compares two quantities by value: Kubernetes returns `1000m` as `1`, and `0.5m` as `1m`.
  private static boolean sameQuantity(String wanted, String actual) {
    try {
      BigDecimal more =
          Quantity.getAmountInBytes(new Quantity(actual))
              .subtract(Quantity.getAmountInBytes(new Quantity(wanted)), MathContext.DECIMAL128);
      return more.signum() >= 0 && more.compareTo(MILLI) < 0;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
