package io.ringhold.cli.data;

import io.ringhold.cli.records.EncodingOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.JsonFile;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Mutation;
import io.ringhold.client.Scope;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the input file of `kv batch`. Its operations follow each other, or stand in an array or
/// in the body that the HTTP API takes.
///
/// @param scope null unless the file names one
record BatchFile(List<Mutation> operations, @Nullable Scope scope) {
  static BatchFile read(InputFile in, EncodingOption encoding) {
    var operations = new ArrayList<Mutation>();
    Scope scope = null;
    JsonFile file = null;
    try {
      file = new JsonFile(encoding.text(in), Set.of("operations"), JsonFile.Maps.NEVER);
      while (file.next() instanceof JsonFile.Item item) {
        switch (item) {
          case JsonFile.Element(var object) -> operations.add(OperationForm.parse(object));
          case JsonFile.Envelope(var object) -> scope = scope(object, file);
          case JsonFile.Pair _ -> throw new IllegalStateException("a batch is never a map");
        }
      }
    } catch (MalformedException e) {
      throw in.malformed(file == null ? 0 : file.line(), e.what() + "; nothing was applied");
    } catch (Failure e) {
      throw Failure.usage(e.getMessage() + "; nothing was applied");
    }
    if (operations.isEmpty()) {
      throw Failure.usage(in.name() + " contains no operation");
    }
    return new BatchFile(operations, scope);
  }

  private static @Nullable Scope scope(Json.Struct body, JsonFile file) throws MalformedException {
    RecordForm.refuseOthers(body, "scope");
    if (file.next() != null) {
      throw new MalformedException(
          "more follows behind the object with \"operations\", and a file is one batch");
    }
    return switch (body.get("scope")) {
      case null -> null;
      case Json.Text(var name) when name.matches("ATOMIC|PER_SHARD") -> Scope.valueOf(name);
      default -> throw new MalformedException("\"scope\" must be \"ATOMIC\" or \"PER_SHARD\"");
    };
  }
}
