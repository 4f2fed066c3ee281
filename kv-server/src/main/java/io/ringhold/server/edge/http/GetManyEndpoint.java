package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.node.NodeHolder;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves `POST keys/get`. An answer that is larger than one read is streamed, so that the node
/// never holds all of it. If a later read fails, the client sees an incomplete response.
record GetManyEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  @Override
  public ApiResponse answer(ApiRequest request) {
    List<Bytes> keys = ManyKeysEndpoints.keys(request);
    var loop = StepLoop.of(nodes, request, request.flag("steps"));
    Function<List<Bytes>, List<Object>> read =
        some ->
            nodes
                .requests()
                .getMany(request.caller(), request.keyspace(), some, request.level())
                .orThrow()
                .stream()
                .map(EntryJson::of)
                .toList();
    List<Object> first = read.apply(keys);
    boolean isComplete = first.size() == keys.size();
    if (isComplete || loop.inSteps()) {
      return ApiResponse.json(Map.of("entries", first, "complete", isComplete));
    }
    return new ApiResponse(
        200,
        Map.of("Content-Type", ApiResponse.JSON),
        Bytes.utf8("{\"complete\":true,\"entries\":[").concat(withoutBrackets(first)),
        new LaterEntries(loop, read, keys.subList(first.size(), keys.size())));
  }

  private static Bytes withoutBrackets(List<Object> entries) {
    Bytes array = JsonText.of(entries).bytes();
    return array.slice(1, array.length() - 1);
  }

  private static final class LaterEntries implements ApiResponse.Parts {
    private final StepLoop loop;
    private final Function<List<Bytes>, List<Object>> read;
    private List<Bytes> left;

    LaterEntries(StepLoop loop, Function<List<Bytes>, List<Object>> read, List<Bytes> left) {
      this.loop = loop;
      this.read = read;
      this.left = left;
    }

    @Override
    public @Nullable Bytes next() {
      if (left.isEmpty()) {
        return null;
      }
      List<Object> entries = loop.next(() -> read.apply(left)).orThrow();
      left = left.subList(entries.size(), left.size());
      Bytes part = Bytes.utf8(",").concat(withoutBrackets(entries));
      return left.isEmpty() ? part.concat(Bytes.utf8("]}\n")) : part;
    }
  }
}
