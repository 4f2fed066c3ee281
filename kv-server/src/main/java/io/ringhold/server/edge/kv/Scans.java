package io.ringhold.server.edge.kv;

import io.grpc.Context;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.AnswerStream;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.ScatterScan;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Limits;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Bytes;
import io.ringhold.storage.Direction;
import io.ringhold.storage.KeyRange;
import java.time.Duration;

/// Streams the pages of a scan.
final class Scans {
  /// When a client has not taken a page for so long, what was read ahead of it is read again later.
  private static final Duration READ_AHEAD_KEPT = Duration.ofSeconds(1);

  private static final Duration SPLIT_PAUSE = Duration.ofMillis(50);

  private Scans() {}

  static void run(ServingNode node, ScanRequest request, AnswerStream<ScanPage> pages)
      throws Exception {
    try {
      stream(node, request, pages);
    } catch (ScatterScan.RefusedException e) {
      throw Errors.refused(e.refusal());
    }
  }

  private static void stream(ServingNode node, ScanRequest request, AnswerStream<ScanPage> pages)
      throws Exception {
    KeyRange range =
        Requests.range(
            Keyspaces.named(node, request.getKeyspace()), request.getStart(), request.getEnd());
    Direction direction = request.getReverse() ? Direction.REVERSE : Direction.FORWARD;
    ReadLevel level = Requests.level(request.getLevel());
    Context call = Context.current();
    CallMemory memory = CallMemory.current();
    ScatterScan scan =
        new ScatterScan(
            node.calls().sharding(),
            range,
            direction,
            (shard, query) -> {
              Answer.Page part = read(call, node, shard, query, level);
              memory.grows(ScatterScan.bytes(part.rows()));
              return part;
            });
    long left = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit();
    long sent = 0;
    for (boolean more = true; more && left > 0; ) {
      if (!pages.isTakenWithin(READ_AHEAD_KEPT)) {
        scan.forgetReadAhead();
        memory.shrinksTo(sent);
        pages.awaitTaken();
      }
      node.calls().admit(Calls.caller());
      memory.shrinksTo(scan.bytesReadAhead());
      if (!memory.finds(Limits.PAGE_BYTES_MAX)) {
        scan.forgetReadAhead(); // others may wait for just that
        memory.shrinksTo(0);
      }
      long rows = Math.min(left, Limits.PAGE_ROWS_MAX);
      ScatterScan.Page page = memory.answer(Limits.PAGE_BYTES_MAX, () -> next(node, scan, rows));
      node.calls().chargePage(Calls.caller(), page.rows());
      left -= page.rows().size();
      more = page.more();
      sent = ScatterScan.bytes(page.rows());
      pages.sendNow(page(page, direction));
    }
  }

  /// When a shard is split on the way, it takes a moment until this node knows the new one.
  private static ScatterScan.Page next(ServingNode node, ScatterScan scan, long rows)
      throws InterruptedException {
    while (true) {
      try {
        return scan.next(rows, node.calls().pageBytes(Calls.caller(), Limits.PAGE_BYTES_MAX));
      } catch (ScatterScan.RefusedException e) {
        if (e.refusal().reason() != Refusal.Reason.SHARD_SPLIT
            || Calls.deadline().remainingNanos() < SPLIT_PAUSE.toNanos()) {
          throw e;
        }
        Thread.sleep(SPLIT_PAUSE);
        scan.divide(node.calls().sharding());
      }
    }
  }

  private static ScanPage page(ScatterScan.Page page, Direction direction) {
    ScanPage.Builder answer = ScanPage.newBuilder();
    page.rows().forEach(row -> answer.addEntries(Responses.entry(row)));
    page.receipts().forEach(receipt -> answer.addReceipts(Responses.receipt(receipt)));
    if (page.more() && !page.rows().isEmpty()) {
      Bytes last = Keyspace.userKey(page.rows().getLast().key());
      answer.setResume(Responses.wrap(direction == Direction.FORWARD ? last.next() : last));
    }
    return answer.build();
  }

  /// In the context of the call, which the scan's own threads lack: what is passed on to other
  /// nodes ends when the client has gone.
  private static Answer.Page read(
      Context call, ServingNode node, int shard, Query.Scan query, ReadLevel level)
      throws InterruptedException {
    Context before = call.attach();
    try {
      return switch (node.calls().scan(shard, query, level, Calls.caller(false).admitted())) {
        case Answer.Page page -> page;
        case Answer.Refused(var refusal) -> throw new ScatterScan.RefusedException(refusal);
        case Answer.Value value -> throw new IllegalStateException("not a page: " + value);
      };
    } finally {
      call.detach(before);
    }
  }
}
