package io.ringhold.backup;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.KeyspaceSize;

/// Refuses a restore whose keys a keyspace would not take, before the restore has changed any.
final class LimitCheck {
  private final Keyspace target;
  private long keys;
  private long bytes;

  LimitCheck(Keyspace target) {
    this.target = target;
  }

  void add(int keyBytes, int valueBytes) {
    keys++;
    bytes += keyBytes + valueBytes;
    KeyspaceSize quota = target.getQuota();
    if (target.getFull()
        || keyBytes > target.getKeyBytesMax()
        || valueBytes > target.getValueBytesMax()
        || keys == quota.getKeys()
        || (quota.getBytes() > 0 && bytes >= quota.getBytes())) {
      throw new BackupException(
          "the data does not fit the limits or the quota of keyspace %s, so nothing was changed. Raise them first"
              .formatted(target.getName()));
    }
  }
}
