package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.client.Receipt;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.List;

/// Formats output that the data commands share: versions, receipts, key counts and "not found".
final class Answers {
  private Answers() {}

  static Json.Struct json(Json.Struct answer, long version, Receipt receipt) {
    return answer.with("version", version).with("receipt", Arguments.json(receipt));
  }

  static Json receipts(List<Receipt> receipts) {
    return new Json.Array(receipts.stream().<Json>map(Arguments::json).toList());
  }

  static Json versions(List<Long> versions) {
    return new Json.Array(
        versions.stream().<Json>map(version -> new Json.Numeral(Long.toString(version))).toList());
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
