package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.Requests;
import org.jspecify.annotations.Nullable;

/// The job that lists one page of keys and folders. Its first step finds them, and the others read
/// the rest of the large folders.
///
/// @param snapshot null for none, empty for one that is still to be taken, or its token
/// @param listing null before the first step
record FolderJob(
    Requests requests,
    ApiRequest request,
    PagedScan.Options range,
    @Nullable String snapshot,
    @Nullable FolderListing listing)
    implements Job<FolderJob> {
  FolderJob(Requests requests, ApiRequest request, PagedScan.Options range) {
    this(requests, request, range, range.snapshot(), null);
  }

  @Override
  public FolderJob step() {
    var pages = new Reader(this);
    FolderListing after =
        listing == null
            ? FolderListing.read(request.bytes("prefix"), range.start(), pages)
            : listing.readOn(pages);
    return new FolderJob(requests, request, range, pages.snapshot, after);
  }

  @Override
  public boolean hasAnswer() {
    return listing != null && listing.isComplete();
  }

  /// A page is delivered whole or not at all, so after a failure the caller repeats its request.
  @Override
  public String cursor() {
    return "";
  }

  @Override
  public @Nullable FolderJob restart() {
    return snapshot == null ? null : new FolderJob(requests, request, range);
  }

  @Override
  public void release() {
    if (snapshot != null) {
      requests.endSnapshot(snapshot);
    }
  }

  /// Reads all pages of a step from the snapshot that the job's first page has taken.
  private static final class Reader implements FolderListing.Pages {
    private final FolderJob job;
    private @Nullable String snapshot;

    Reader(FolderJob job) {
      this.job = job;
      this.snapshot = job.snapshot();
    }

    @Override
    public PagedScan.Page read(Bytes from, int rows) {
      PagedScan.Options all = job.range();
      var options =
          new PagedScan.Options(
              all.keyspace(), from, all.end(), false, rows, null, false, snapshot);
      PagedScan.Page page =
          job.requests().scan(job.request().caller(), options).orThrow().nextOrEndSnapshot();
      if (snapshot != null) {
        snapshot = page.snapshot();
      }
      return page;
    }
  }
}
