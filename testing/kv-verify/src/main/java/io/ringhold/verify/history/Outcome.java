package io.ringhold.verify.history;

import io.ringhold.client.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a recorded [Operation]: it succeeded, it certainly failed, or nobody knows.
public sealed interface Outcome {
  /// The operation succeeded.
  ///
  /// @param receipt null for a scan, whose pages have their own
  /// @param versions the versions written, in the order of a batch; for a filler, only the first
  ///   and the last; empty for reads
  /// @param entries what was read; empty for writes and for a get that found nothing
  /// @param pages the pages of a scan, in the order of their arrival; empty for other requests
  record Ok(@Nullable Receipt receipt, List<Long> versions, List<Found> entries, List<Page> pages)
      implements Outcome {
    public Ok {
      versions = List.copyOf(versions);
      entries = List.copyOf(entries);
      pages = List.copyOf(pages);
    }

    public Ok(@Nullable Receipt receipt, List<Long> versions, List<Found> entries) {
      this(receipt, versions, entries, List.of());
    }
  }

  /// One page of a scan's response.
  ///
  /// @param entries how many of the scan's entries came with this page
  /// @param receipts the state of each shard that was read for it
  record Page(int entries, List<Receipt> receipts) {
    public Page {
      receipts = List.copyOf(receipts);
    }
  }

  /// The operation certainly had no effect.
  ///
  /// @param operation in a batch, the index of the operation whose condition did not hold
  /// @param currentVersion the version of the key whose condition did not hold; 0 if it had no
  ///   value, and -1 if the refusal says nothing about the state
  record Failed(String reason, int operation, long currentVersion) implements Outcome {
    public static final long SAYS_NOTHING = -1;

    public Failed(String reason, long currentVersion) {
      this(reason, 0, currentVersion);
    }
  }

  /// The outcome is unknown: a write may have been applied or may still be; a read has no result.
  record Unknown(String reason) implements Outcome {}

  /// A key that was read.
  record Found(String key, String value, long version) {}

  /// Returns the name of this kind of outcome in histories and reports.
  default String kind() {
    return switch (this) {
      case Ok _ -> "ok";
      case Failed _ -> "fail";
      case Unknown _ -> "unknown";
    };
  }
}
