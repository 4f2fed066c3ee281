package io.ringhold.server.routing;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends small requests to one node over a shared bidirectional stream, whose responses come in
/// order. A stream accepts requests only briefly, so its deadline serves as theirs.
final class SharedRpcStream<Q, A> {
  private final Function<StreamObserver<A>, StreamObserver<Q>> calling;
  private final Executor afterAMoment;

  /// Guards all state. With a lock, two answers that each lead to a question to the other's node
  /// could deadlock.
  private final Executor inTurn = MoreExecutors.newSequentialExecutor(Runnable::run);

  private @Nullable Call current;

  SharedRpcStream(Function<StreamObserver<A>, StreamObserver<Q>> calling, Executor afterAMoment) {
    this.calling = calling;
    this.afterAMoment = afterAMoment;
  }

  /// Does not block. What depends on the answer must not block either.
  CompletableFuture<A> ask(Q question) {
    var answer = new CompletableFuture<A>();
    inTurn.execute(() -> {
      try {
        if (current == null || !current.takesQuestions) {
          current = begin();
        }
        current.ask(question, answer);
      } catch (RuntimeException e) {
        current = null;
        answer.completeExceptionally(e);
      }
    });
    return answer;
  }

  private Call begin() {
    var call = new Call();
    afterAMoment.execute(() -> inTurn.execute(call::finish));
    return call;
  }

  private final class Call implements StreamObserver<A> {
    private final Queue<CompletableFuture<A>> unanswered = new ArrayDeque<>();
    private final StreamObserver<Q> questions = calling.apply(this);
    private boolean takesQuestions = true;
    private @Nullable Throwable failure;

    void ask(Q question, CompletableFuture<A> answer) {
      if (failure == null) {
        unanswered.add(answer);
        questions.onNext(question);
      } else {
        answer.completeExceptionally(failure);
      }
    }

    void finish() {
      takesQuestions = false;
      if (failure == null) {
        questions.onCompleted();
      }
    }

    @Override
    public void onNext(A answer) {
      inTurn.execute(() -> unanswered.remove().complete(answer));
    }

    @Override
    public void onError(Throwable why) {
      inTurn.execute(() -> {
        failure = why;
        // A node of an older build is not called in vain for each question.
        takesQuestions &= Status.fromThrowable(why).getCode() == Status.Code.UNIMPLEMENTED;
        unanswered.forEach(answer -> answer.completeExceptionally(why));
      });
    }

    @Override
    public void onCompleted() {
      onError(Status.UNAVAILABLE.withDescription("the call has ended").asRuntimeException());
    }
  }
}
