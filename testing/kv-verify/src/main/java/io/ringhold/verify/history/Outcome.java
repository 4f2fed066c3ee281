package io.ringhold.verify.history;

import io.ringhold.client.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a recorded [Operation]: it succeeded, it certainly failed, or nobody knows.
public sealed interface Outcome {
  /// It took place.
  ///
  /// @param receipt null for a scan, whose pages have their own
  /// @param versions of what was written, in the order of a batch, of a filler the first and the
  ///   last; empty for reads
  /// @param entries what was read; empty for writes and for a get that found nothing
  /// @param pages of a scan, in the order in which they came; empty for all others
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

  /// Entries of a scan that came together.
  ///
  /// @param entries how many of the scan's entries came with this page
  /// @param receipts the state of each shard that was read for it
  record Page(int entries, List<Receipt> receipts) {
    public Page {
      receipts = List.copyOf(receipts);
    }
  }

  /// It surely did not take place.
  ///
  /// @param operation whose condition did not hold, counted from 0; for a batch
  /// @param currentVersion of the key whose condition did not hold, 0 when it had no value; -1 when
  ///   the refusal says nothing about the state
  record Failed(String reason, int operation, long currentVersion) implements Outcome {
    public static final long SAYS_NOTHING = -1;

    public Failed(String reason, long currentVersion) {
      this(reason, 0, currentVersion);
    }
  }

  /// A write may have taken place, or may yet do so; a read brought nothing.
  record Unknown(String reason) implements Outcome {}

  /// A key that was read.
  record Found(String key, String value, long version) {}

  /// The word for it in histories and reports.
  default String kind() {
    return switch (this) {
      case Ok _ -> "ok";
      case Failed _ -> "fail";
      case Unknown _ -> "unknown";
    };
  }
}
