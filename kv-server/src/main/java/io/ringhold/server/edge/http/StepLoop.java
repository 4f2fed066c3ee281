package io.ringhold.server.edge.http;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.request.Result;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Runs all steps of a [Job] within one HTTP request, so that status 200 means "done". The request
/// has no time limit: each step has its own deadline, and is charged to the caller's quota.
///
/// @param inSteps whether the caller wants an answer after the first step
/// @param beforeNextStep throws a [Failure] if the request must not go on
record StepLoop(Time time, boolean inSteps, Runnable beforeNextStep) {
  /// How long a refused step is tried again. That outlasts an election, and a wait for the quota.
  static final Duration PATIENCE = Duration.ofSeconds(10);

  /// How often a job begins again after it has lost its snapshot.
  static final int RESTARTS_MAX = 3;

  private static final String PARTIALLY_APPLIED = "PARTIALLY_APPLIED";
  private static final String CHANGED = "changed";

  static StepLoop of(NodeHolder nodes, ApiRequest request, boolean inSteps) {
    return new StepLoop(
        nodes.requests().time(),
        inSteps,
        () -> {
          // Later the node would close the connection, and the caller would get no cursor.
          if (nodes.isStopping()) {
            throw Errors.notReady("the node is stopping");
          }
          request.keepAlive();
        });
  }

  /// Returns the job once it has an answer.
  ///
  /// @throws Failure that says what was done, with the cursor to go on with if there is one
  <J extends Job<J>> J run(J start) {
    J job = start;
    int restarts = 0;
    for (boolean isFirst = true; ; isFirst = false) {
      switch (isFirst ? Result.of(job::step) : next(job::step)) {
        case Result.Done<J>(var after) when inSteps || after.hasAnswer() -> {
          return after;
        }
        case Result.Done<J>(var after) -> job = after;
        case Result.Failed<J>(var why) -> {
          J fresh = job.restart();
          if (fresh == null || restarts++ == RESTARTS_MAX || !why.is(Errors.SNAPSHOT_ENDED)) {
            throw isFirst ? why : unfinished(job, why);
          }
          job.release();
          job = fresh;
        }
      }
    }
  }

  /// Runs a step that is not the request's first. While it is refused for a passing reason, it is
  /// tried again, because a caller who repeated the whole request would meet the same quota again.
  <T> Result<T> next(BlockingTask<T> step) {
    Deadline giveUp = time.after(PATIENCE);
    return Result.of(() -> {
      while (true) {
        beforeNextStep.run();
        Result<T> result = Result.of(step);
        if (!(result instanceof Result.Failed<T>(var why)
            && why.facts().retryAfter() instanceof Duration wait
            && wait.toNanos() <= time.until(giveUp))) {
          return result.orThrow();
        }
        time.pass(wait);
      }
    });
  }

  private static Failure unfinished(Job<?> job, Failure why) {
    if (job.changed() > 0 || isHalfApplied(why)) {
      return unfinishedWrite(job, why);
    }
    if (why.isFinal() || why.facts().kind() == Failure.Kind.CANCELLED || job.cursor().isEmpty()) {
      job.release();
      return why;
    }
    Failure.Facts cause = why.facts();
    Map<String, String> metadata = new HashMap<>(cause.metadata());
    metadata.put("read", Long.toString(job.read()));
    metadata.put(HttpErrors.CURSOR, job.cursor());
    String message =
        "the request stopped after it had read %d keys, and has changed nothing. Send it again with this cursor to go on. The cause: %s"
            .formatted(job.read(), cause.message());
    return new Failure(
        new Failure.Facts(
            cause.kind(), cause.reason(), message, metadata, cause.retryAfter(), null));
  }

  private static boolean isHalfApplied(Failure step) {
    return step.isIndeterminate() || step.is(PARTIALLY_APPLIED);
  }

  /// Replaces the error of a step, which may say that nothing was applied, with that of the job.
  private static Failure unfinishedWrite(Job<?> job, Failure why) {
    boolean inDoubt = why.isIndeterminate();
    long changed =
        job.changed() + Long.parseLong(why.facts().metadata().getOrDefault(CHANGED, "0"));
    Map<String, String> metadata = new HashMap<>();
    metadata.put(CHANGED, Long.toString(changed));
    boolean canGoOn = job.isIdempotent() || !isHalfApplied(why);
    if (canGoOn) {
      metadata.put(HttpErrors.CURSOR, job.cursor());
    }
    String message =
        "the request stopped after it had changed %d%s keys in all, which stay changed. %s. Its last step failed: %s"
            .formatted(
                changed,
                inDoubt ? " or more" : "",
                canGoOn
                    ? "Send it again with this cursor to go on"
                    : "There is no cursor, because it would change some keys twice",
                Errors.asCause(why));
    return new Failure(
        new Failure.Facts(
            inDoubt ? Failure.Kind.UNKNOWN : Failure.Kind.ABORTED,
            inDoubt ? Errors.INDETERMINATE : PARTIALLY_APPLIED,
            message,
            metadata,
            null,
            null));
  }
}
