package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads one page of a scan by merging the pages of R replicas, as far as all of them reach.
final class QuorumScan {
  private final ReplicaSetClient group;
  private final Request.GetRange request;
  private final int r;
  private final Consumer<Optional<Reply.Page>> then;
  private final Map<Actor, Reply.Page> pages = new TreeMap<>();
  private int awaited;
  private boolean answered;

  QuorumScan(
      ReplicaSetClient group,
      Request.GetRange request,
      int r,
      Consumer<Optional<Reply.Page>> then) {
    this.group = group;
    this.request = request;
    this.r = r;
    this.then = then;
  }

  void begin() {
    for (var replica : group.nearestFirst()) {
      awaited++;
      group.ask(
          replica,
          request,
          reply -> {
            awaited--;
            if (reply instanceof Reply.Page page) {
              pages.put(replica, page);
            }
            decide();
          });
    }
    decide();
  }

  private void decide() {
    boolean isQuorum = group.set().isQuorum(pages.keySet(), r);
    if (!answered && (isQuorum || awaited == 0)) {
      answered = true;
      then.accept(
          isQuorum
              ? Optional.of(merged(pages.values(), request.range().order(), group.policy()))
              : Optional.empty());
    }
  }

  /// Merges the pages of several replicas, as far as all of them reach.
  static Reply.Page merged(
      Collection<Reply.Page> pages, Comparator<Bytes> order, ConflictPolicy policy) {
    var keys = new TreeMap<Bytes, Siblings>(order);
    for (var page : pages) {
      page.keys().forEach((key, siblings) -> keys.merge(key, siblings, policy::merge));
    }
    return pages.stream()
        .flatMap(page -> Stream.ofNullable(page.next()))
        .min(order)
        .map(next -> new Reply.Page(keys.headMap(next), next))
        .orElse(new Reply.Page(keys, null));
  }
}
