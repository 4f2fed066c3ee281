package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/// Binds YCSB to Ringhold and to etcd alike. A record is one value, in which each field's name and
/// content follow their lengths.
///
/// Failures are thrown, because YCSB's workload ignores the status of a measured operation.
final class YcsbBinding extends DB {
  private final ValueStore store;

  YcsbBinding(ValueStore store) {
    this.store = store;
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    decode(store.value(key(table, key)), fields, result);
    return Status.OK;
  }

  /// Scans from a key without an upper bound, so the table must be the last one in key order.
  @Override
  @SuppressWarnings({"JdkObsolete", "NonApiType"}) // YCSB prescribes these types.
  public Status scan(
      String table,
      String from,
      int limit,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    List<byte[]> values = store.values(key(table, from), limit);
    if (values.isEmpty()) {
      // YCSB starts every scan at a record that it has inserted.
      throw new IllegalStateException("lost: " + table + "/" + from);
    }
    for (byte[] value : values) {
      var record = new HashMap<String, ByteIterator>();
      decode(value, fields, record);
      result.add(record);
    }
    return Status.OK;
  }

  /// Replaces the whole record, so the workload must set `writeallfields`.
  @Override
  public Status update(String table, String key, Map<String, ByteIterator> fields) {
    return insert(table, key, fields);
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> fields) {
    var value = new ByteArrayOutputStream();
    fields.forEach((name, content) -> {
      append(value, name.getBytes(UTF_8));
      append(value, content.toArray());
    });
    store.put(key(table, key), value.toByteArray());
    return Status.OK;
  }

  @Override
  public Status delete(String table, String key) {
    throw new UnsupportedOperationException("YCSB's core workloads do not delete");
  }

  private static byte[] key(String table, String key) {
    return (table + "/" + key).getBytes(UTF_8);
  }

  private static void append(ByteArrayOutputStream value, byte[] part) {
    value.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
    value.writeBytes(part);
  }

  private static void decode(
      byte[] value, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    var rest = ByteBuffer.wrap(value);
    while (rest.hasRemaining()) {
      String name = new String(next(rest), UTF_8);
      byte[] content = next(rest);
      if (fields == null || fields.contains(name)) {
        result.put(name, new ByteArrayByteIterator(content));
      }
    }
  }

  private static byte[] next(ByteBuffer rest) {
    byte[] part = new byte[rest.getInt()];
    rest.get(part);
    return part;
  }
}
