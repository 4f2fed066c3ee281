package io.ringhold.client;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Runs calls on a [KvClient], and reports their start and end to the [CallObserver]s.
record ObservedClient(KvClient client, List<CallObserver> observers) {
  ObservedClient with(UnaryOperator<KvClient> change) {
    return new ObservedClient(change.apply(client), observers);
  }

  ObservedClient observedBy(CallObserver observer) {
    return new ObservedClient(
        client, Stream.concat(observers.stream(), Stream.of(observer)).toList());
  }

  <R> R call(String verb, String keyspace, Function<KvClient, R> body) {
    // The last to begin ends first, as nested spans must.
    var endings = new ArrayDeque<CallObserver.Ending>(observers.size());
    observers.forEach(observer -> tell(() -> endings.push(observer.begin(verb, keyspace))));
    R answer;
    try {
      answer = body.apply(client);
    } catch (Throwable failure) {
      endings.forEach(ending -> tell(() -> ending.end(failure)));
      throw failure;
    }
    endings.forEach(ending -> tell(() -> ending.end(null)));
    return answer;
  }

  /// Returns a function that fetches pages for one iterator of a listing, all from one cluster.
  Function<ScanRange, Listing.Step> steps(
      String verb, String keyspace, BiFunction<KvClient, ScanRange, Scan> scanning) {
    ObservedClient loop = with(KvClient::inOneCluster);
    return range ->
        loop.call(verb, keyspace, kv -> Listing.Step.of(scanning.apply(kv, range), range));
  }

  /// Runs a callback, and only logs its exception. Thrown, it could make a done write look failed.
  private static void tell(Runnable observer) {
    try {
      observer.run();
    } catch (RuntimeException e) {
      System.getLogger(CallObserver.class.getName())
          .log(System.Logger.Level.WARNING, "an observer has failed; the call is not affected", e);
    }
  }
}
