package io.ringhold.server.edge.kv;

import io.grpc.Context;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.available.Mode;
import io.ringhold.available.Verb;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Available;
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
import io.ringhold.storage.Direction;
import java.time.Duration;

/// Reads the pages of one scan, within the memory of its call.
public final class Scan {
  /// When a client has not taken a page for so long, what was read ahead of it is read again later.
  private static final Duration READ_AHEAD_KEPT = Duration.ofSeconds(1);

  private static final Duration SPLIT_PAUSE = Duration.ofMillis(50);

  private final ServingNode node;
  private final Keyspace keyspace;
  private final Direction direction;
  private final CallMemory memory = CallMemory.current();
  private final ScatterScan scan;
  private long rowsLeft;
  private long lastPageBytes;

  public Scan(ServingNode node, ScanRequest request) throws InterruptedException {
    this.node = node;
    boolean isOrdered =
        request.getLevel().getSerializedSize() > 0 && !request.getLevel().hasStale();
    keyspace =
        Keyspaces.named(node, request.getKeyspace(), isOrdered ? Verb.READ_LEVEL : Verb.SCAN);
    KeyRange range = Requests.range(keyspace, request.getStart(), request.getEnd());
    direction = request.getReverse() ? Direction.REVERSE : Direction.FORWARD;
    ReadLevel level = Requests.level(request.getLevel());
    Context call = Context.current();
    scan =
        new ScatterScan(
            keyspace.mode() == Mode.STRONG ? node.calls().sharding() : Available.SHARDING,
            range,
            direction,
            (shard, query) -> {
              Answer.Page part = read(call, shard, query, level);
              memory.grows(ScatterScan.bytes(part.rows()));
              return part;
            });
    rowsLeft = request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
  }

  void sendTo(AnswerStream<ScanPage> pages) throws InterruptedException {
    while (hasNext()) {
      if (!pages.isTakenWithin(READ_AHEAD_KEPT)) {
        scan.forgetReadAhead();
        memory.shrinksTo(lastPageBytes);
        pages.awaitTaken();
      }
      pages.sendNow(next());
    }
  }

  /// There is always a first page, which may be empty.
  public boolean hasNext() {
    return rowsLeft > 0;
  }

  public ScanPage next() throws InterruptedException {
    node.calls().admit(Calls.caller());
    memory.shrinksTo(scan.bytesReadAhead());
    if (!memory.finds(Limits.PAGE_BYTES_MAX)) {
      scan.forgetReadAhead(); // others may wait for just that
      memory.shrinksTo(0);
    }
    ScatterScan.Page page =
        memory.answer(Limits.PAGE_BYTES_MAX, () -> merge(Math.min(rowsLeft, Limits.PAGE_ROWS_MAX)));
    node.calls().chargePage(Calls.caller(), page.rows());
    rowsLeft = page.more() ? rowsLeft - page.rows().size() : 0;
    lastPageBytes = ScatterScan.bytes(page.rows());
    return page(page);
  }

  /// When a shard is split on the way, it takes a moment until this node knows the new one.
  private ScatterScan.Page merge(long rows) throws InterruptedException {
    while (true) {
      try {
        return scan.next(rows, node.calls().pageBytes(Calls.caller(), Limits.PAGE_BYTES_MAX));
      } catch (ScatterScan.RefusedException e) {
        if (e.refusal().reason() != Refusal.Reason.SHARD_SPLIT
            || Calls.deadline().remainingNanos() < SPLIT_PAUSE.toNanos()) {
          throw Errors.refused(e.refusal());
        }
        Thread.sleep(SPLIT_PAUSE);
        scan.divide(node.calls().sharding());
      }
    }
  }

  private ScanPage page(ScatterScan.Page page) {
    ScanPage.Builder answer = ScanPage.newBuilder();
    if (keyspace.mode() == Mode.STRONG) {
      page.rows().forEach(row -> answer.addEntries(Responses.entry(row)));
      page.receipts().forEach(receipt -> answer.addReceipts(Responses.receipt(receipt)));
    } else {
      page.rows().forEach(row -> answer.addEntries(AvailableCalls.entry(row)));
    }
    if (page.more() && !page.rows().isEmpty()) {
      Bytes last = Keyspace.userKey(page.rows().getLast().key());
      answer.setResume(Responses.wrap(direction == Direction.FORWARD ? last.next() : last));
    }
    return answer.build();
  }

  /// In the context of the call, which the scan's own threads lack: what is passed on to other
  /// nodes ends when the client has gone.
  private Answer.Page read(Context call, int shard, Query.Scan query, ReadLevel level)
      throws InterruptedException {
    Context before = call.attach();
    try {
      if (keyspace.mode() == Mode.AVAILABLE) {
        return new AvailableCalls(node, keyspace)
            .scan(shard, query, level instanceof ReadLevel.Stale);
      }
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
