package io.ringhold.server.request;

import static io.ringhold.server.failure.BlockingTask.await;

import io.ringhold.available.OperationContract;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.RequestIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Builds multi-get, multi-delete, count and range delete from gets, scans and batches (ADR 29).
///
/// @param name the name of the keyspace
record MultiKeyHandler(Requests requests, Caller caller, String name) {
  private static final int ANSWER_BYTES = 2 << 20;
  private static final int GETS_AT_FIRST = 4;
  private static final int GETS_AT_ONCE_MAX = 16;
  private static final int COUNTED_KEYS_MAX = 20_000;
  private static final Duration COUNTING_MAX = Duration.ofMillis(500);

  List<UserEntry.Found> get(List<Bytes> keys, @Nullable ReadLevel level)
      throws InterruptedException {
    Keyspace keyspace = keyspace();
    RequestLimits.require("the request", keys.size(), RequestLimits.BATCH_OPERATIONS_MAX, "keys");
    List<KeyAccess> accesses =
        keys.stream().map(key -> KeyAccess.read(RequestLimits.storageKey(keyspace, key))).toList();
    BlockingTask<List<UserEntry.Found>> read =
        () -> caller.call().memory().answer(0, () -> readFirst(keyspace, keys, level));
    return requests.authorizer().passFirst(caller.who(), accesses, read, UserEntry.Found::bytes);
  }

  private List<UserEntry.Found> readFirst(
      Keyspace keyspace, List<Bytes> keys, @Nullable ReadLevel level) throws InterruptedException {
    Function<Bytes, CompletableFuture<UserEntry.Found>> get =
        key -> requests.strong().get(caller, keyspace, key, level);
    List<UserEntry.Found> answers = new ArrayList<>();
    long bytes = 0;
    while (answers.size() < keys.size()) {
      // More keys are read at once as the values prove small, so that little is read in vain.
      int next = answers.size();
      int end = Math.min(keys.size(), next + Math.clamp(next, GETS_AT_FIRST, GETS_AT_ONCE_MAX));
      for (var begun : keys.subList(next, end).stream().map(get).toList()) {
        UserEntry.Found found = await(begun);
        long foundBytes = keys.get(answers.size()).length() + found.bytes();
        // This must run on the calling thread: if memory runs out, the whole answer is dropped.
        caller.call().memory().grows(foundBytes);
        bytes += foundBytes;
        answers.add(found);
        if (bytes >= ANSWER_BYTES) {
          return answers;
        }
      }
    }
    return answers;
  }

  StrongWrite.Done delete(List<Bytes> keys, Condition condition, @Nullable RequestIdentity identity)
      throws InterruptedException {
    Keyspace keyspace = keyspace();
    requests.keyspaces().requireEdits();
    var write =
        new StrongWrite(name, deletes(keys, condition), identity, StrongWrite.Scope.PER_SHARD);
    Command.Write command = RequestLimits.command(keyspace, write);
    return await(new WritePath(requests, caller).write(keyspace, command, write.scope()));
  }

  RangeProgress count(
      Bytes start, Bytes end, @Nullable ReadLevel level, @Nullable String snapshot) {
    long beganAtNanos = requests.time().nanos();
    PagedScan scan = keysOf(start, end, COUNTED_KEYS_MAX, level, snapshot);
    PagedScan.Page first = scan.nextOrEndSnapshot();
    var step = new RangeProgress(first.entries().size(), first.resume(), first.snapshot());
    // A later failure only ends the step, or a user with a small quota would never get further.
    while (scan.hasNext()
        && requests.time().nanos() - beganAtNanos < COUNTING_MAX.toNanos()
        && scan.next() instanceof Result.Done<PagedScan.Page>(var page)) {
      step = new RangeProgress(step.keys() + page.entries().size(), page.resume(), page.snapshot());
    }
    if (step.resume() == null) {
      requests.endSnapshot(step.snapshot());
    }
    return step;
  }

  RangeProgress deleteRange(Bytes start, Bytes end, boolean all) throws InterruptedException {
    Keyspace keyspace = keyspace();
    if (start.length() == 0 && end.length() == 0 && !all) {
      throw Errors.invalid(
          "INVALID_RANGE",
          "this would delete every key of keyspace %s; nothing was deleted. Name a range, or set 'all' to true"
              .formatted(keyspace.name()));
    }
    requests.keyspaces().requireEdits();
    requests
        .authorizer()
        .permit(caller.who(), List.of(KeyAccess.delete(RequestLimits.range(keyspace, start, end))));
    // The scan checks the rate limit for the whole step.
    int limit = requests.operationsAtOnce(caller, RequestLimits.BATCH_OPERATIONS_MAX);
    PagedScan.Page page = keysOf(start, end, limit, null, null).next().orThrow();
    if (page.entries().isEmpty()) {
      return new RangeProgress(0, null);
    }
    List<Bytes> keys =
        page.entries().stream().map(entry -> keyspace.storageKey(entry.key())).toList();
    var command = new Command.Write(null, deletes(keys, new Condition.None()));
    StrongWrite.Done done =
        new WritePath(requests, caller).writePerShard(keyspace, command, Result::withoutLockedKey);
    return new RangeProgress(Collections.frequency(done.eachExisted(), true), page.resume());
  }

  private Keyspace keyspace() throws InterruptedException {
    return requests.keyspaces().named(caller, name, OperationContract.CALL_FOR_MANY_KEYS);
  }

  private PagedScan keysOf(
      Bytes start, Bytes end, int limit, @Nullable ReadLevel level, @Nullable String snapshot) {
    return requests
        .scan(caller, new PagedScan.Options(name, start, end, false, limit, level, true, snapshot))
        .orThrow();
  }

  private static List<Operation> deletes(List<Bytes> keys, Condition condition) {
    return keys.stream().<Operation>map(key -> new Operation.Delete(key, condition)).toList();
  }
}
