package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaftPortRpcServiceTest {
  private final CompletableFuture<byte[]> slow = new CompletableFuture<>();
  private final List<String> heard = new ArrayList<>();

  @BeforeEach
  void askASlowQuestionAndAQuickOne() {
    var call =
        new RaftPortRpcService.InOrder(
            question -> question[0] == 1 ? slow : CompletableFuture.completedFuture(question),
            new Asker(heard));
    call.onNext(new byte[] {1});
    call.onNext(new byte[] {2});
    call.onCompleted();
  }

  @Test
  void noAnswerOvertakesAnother() {
    slow.complete(new byte[] {1});

    assertThat(heard).containsExactly("1", "2", "end");
  }

  @Test
  void aFailureEndsTheCallOnce() {
    slow.completeExceptionally(new IOException("another disk"));

    assertThat(heard).singleElement().asString().contains("UNAVAILABLE", "another disk");
  }

  private record Asker(List<String> heard) implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] answer) {
      heard.add(String.valueOf(answer[0]));
    }

    @Override
    public void onError(Throwable why) {
      heard.add(why.toString());
    }

    @Override
    public void onCompleted() {
      heard.add("end");
    }
  }
}
