package io.ringhold.server.available;

import io.ringhold.available.Replica;
import io.ringhold.available.Request;
import io.ringhold.available.Siblings;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DiskUse;
import java.util.function.Predicate;

/// Admission control for an AVAILABLE replica: on a full disk it takes deletes, but no new values.
///
/// @param hasRoom whether the disk has room for a use
record DiskAdmission(Predicate<DiskUse> hasRoom) {
  boolean admits(Replica replica, Request request) {
    return hasRoom.test(DiskUse.GROWS)
        || switch (request) {
          case Request.Reserve(var removes) -> removes && hasRoom.test(DiskUse.FREES);
          // A write that got its ticket in time is finished, or its outcome would be unknown.
          case Request.Issue issue ->
              !issue.change().removes() || admitsDelete(replica, issue.key());
          case Request.Merge(var key, var siblings) -> admitsMerge(replica, key, siblings);
          case Request.Get _,
              Request.GetDigest _,
              Request.GetStatus _,
              Request.GetHashes _,
              Request.GetPage _,
              Request.GetRange _,
              Request.GetChanges _,
              Request.GetKeys _ ->
              true;
        };
  }

  /// Whether anti-entropy may store a key. On a full disk only if it adds no value: deletes must
  /// still arrive, so that their tombstones can be collected.
  boolean admits(Replica replica, Bytes key, Siblings fetched) {
    return hasRoom.test(DiskUse.GROWS) || admitsMerge(replica, key, fetched);
  }

  private boolean admitsMerge(Replica replica, Bytes key, Siblings siblings) {
    return !replica.lacksValueOf(key, siblings) && admitsDelete(replica, key);
  }

  /// Whether the disk has room for a delete. An absent key frees nothing, so it needs more room.
  private boolean admitsDelete(Replica replica, Bytes key) {
    return hasRoom.test(replica.hasValue(key) ? DiskUse.FREES : DiskUse.TEMPORARY);
  }
}
