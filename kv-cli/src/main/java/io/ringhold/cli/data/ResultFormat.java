package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.client.Receipt;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;

/// Formats output that the data commands share: versions, receipts, key counts and "not found".
final class ResultFormat {
  private ResultFormat() {}

  static Json.Struct json(Json.Struct answer, long version, Receipt receipt) {
    return answer.with("version", version).with("receipt", Arguments.json(receipt));
  }

  static String text(long version, Receipt receipt) {
    return "OK version " + version + " receipt " + Arguments.text(receipt);
  }

  static String notFound(byte[] key) {
    return "kv: not found: " + Utf8.visible(key);
  }

  static String keys(long count) {
    return Units.count(count) + (count == 1 ? " key" : " keys");
  }
}
