package io.ringhold.verify.available;

import io.ringhold.tooling.json.Json;
import java.util.List;

/// One recorded get, put or delete in the history of an AVAILABLE keyspace, with its response.
///
/// @param id the number of the operation, which a put writes as its value
/// @param saw for a write, the values in the response that its context came from
/// @param quorum its R or W
/// @param shown the values in its own answer
public record AvailableOperation(
    long id,
    int client,
    String key,
    Kind kind,
    List<Long> saw,
    int quorum,
    long startNanos,
    long endNanos,
    Result result,
    List<Long> shown) {
  public enum Kind {
    GET,
    PUT,
    DELETE
  }

  public enum Result {
    OK,
    /// The operation was certainly not applied.
    FAIL,
    UNKNOWN
  }

  public Json json() {
    return Json.object()
        .with("id", id)
        .with("client", client)
        .with("key", key)
        .with("kind", kind.name())
        .with("saw", numbers(saw))
        .with("quorum", quorum)
        .with("start", startNanos)
        .with("end", endNanos)
        .with("result", result.name())
        .with("shown", numbers(shown));
  }

  private static Json numbers(List<Long> ids) {
    return new Json.Array(ids.stream().<Json>map(id -> new Json.Numeral(id.toString())).toList());
  }
}
