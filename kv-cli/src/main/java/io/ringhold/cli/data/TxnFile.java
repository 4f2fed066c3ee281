package io.ringhold.cli.data;

import io.ringhold.cli.records.EncodingOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.JsonFile;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.Set;

/// Reads the input file of `kv txn`, which must hold exactly one JSON object.
final class TxnFile {
  private TxnFile() {}

  /// @param keyspace the keyspace of the items that name none
  static TxnForm read(InputFile in, EncodingOption encoding, String keyspace) {
    Json.Struct object = onlyObject(in, encoding);
    try {
      return new TxnForm(object, keyspace);
    } catch (MalformedException e) {
      throw in.malformed(0, e.what() + "; nothing was applied");
    }
  }

  private static Json.Struct onlyObject(InputFile in, EncodingOption encoding) {
    JsonFile file = null;
    try {
      file = new JsonFile(encoding.text(in), Set.of(), JsonFile.Maps.NEVER);
      if (!(file.next() instanceof JsonFile.Element(var object))) {
        throw Failure.usage(in.name() + " contains no transaction");
      }
      if (OperationForm.isOfABatch(object)) {
        throw new MalformedException(
            "it has the operations of a batch; write {\"writes\":[...]} around them, or use kv batch");
      }
      if (file.next() != null) {
        throw new MalformedException(
            "more follows behind the first object, and a file is one transaction");
      }
      return object;
    } catch (MalformedException e) {
      throw in.malformed(file == null ? 0 : file.line(), e.what() + "; nothing was applied");
    } catch (Failure e) {
      throw Failure.usage(e.getMessage() + "; nothing was applied");
    }
  }
}
