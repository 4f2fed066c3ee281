package io.ringhold.cli.bulk;

import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Units;
import org.jspecify.annotations.Nullable;

/// What a keyspace takes, so that `kv load` can refuse a file before it writes.
///
/// @param policy that of an AVAILABLE keyspace; null for a STRONG one
record LoadRules(int keyBytesMax, int valueBytesMax, Keyspace.@Nullable Policy policy) {
  /// The rules of a STRONG keyspace with the highest limits, for when the real ones are not known.
  static final LoadRules USUAL = new LoadRules(4_096, 1 << 20, null);

  static final String NO_TIME_TO_LIVE =
      "it has a time to live, and the values of an AVAILABLE keyspace have none";

  static LoadRules of(KvClient client, String keyspace) {
    try {
      return client.admin().cluster().known().keyspaces().stream()
          .filter(one -> one.name().equals(keyspace))
          .map(LoadRules::of)
          .findFirst()
          .orElse(USUAL);
    } catch (KvException _) {
      // Keys can be written without the right to list keyspaces, and without the meta group.
      return USUAL;
    }
  }

  private static LoadRules of(Keyspace keyspace) {
    return new LoadRules(
        keyspace.keyBytesMax(),
        keyspace.valueBytesMax(),
        keyspace.available() instanceof Keyspace.Available available ? available.policy() : null);
  }

  /// Whether two records with one key are both kept.
  boolean keepsSiblings() {
    return policy == Keyspace.Policy.SIBLINGS;
  }

  /// Says why the keyspace would refuse a record, or returns null.
  @Nullable String refusal(Parsed record) {
    if (record.key().length > keyBytesMax) {
      return tooLong("key", record.key(), keyBytesMax);
    }
    if (record.value().length > valueBytesMax) {
      return tooLong("value", record.value(), valueBytesMax);
    }
    return policy != null && record.expiresAt() != null ? NO_TIME_TO_LIVE : null;
  }

  private static String tooLong(String what, byte[] bytes, int limit) {
    return "its %s has %s bytes, and the limit is %s"
        .formatted(what, Units.count(bytes.length), Units.count(limit));
  }
}
