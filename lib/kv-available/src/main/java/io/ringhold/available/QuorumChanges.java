package io.ringhold.available;

import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.bytes.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads one page of the keys of a shard that have changed since a [ChangePosition] (ADR 60).
///
/// Each replica lists its changed keys, and the same replicas then give their values. A quorum read
/// would not do: it can miss a listed write that is still on its way, which may not be listed
/// again.
final class QuorumChanges {
  private final ReplicaSetClient group;
  private final Quorums quorums;
  private final Consumer<ChangePage> then;

  QuorumChanges(ReplicaSetClient group, Quorums quorums, Consumer<ChangePage> then) {
    this.group = group;
    this.quorums = quorums;
    this.then = then;
  }

  void begin(boolean allKeys) {
    list(
        ChangePosition.betweenPasses(Map.of()),
        lists -> {
          var marks = new TreeMap<>(marksOf(lists));
          if (allKeys) {
            marks.replaceAll((_, now) -> new Mark(0, now.atMs()));
          }
          then.accept(new ChangePage.Read(Map.of(), ChangePosition.betweenPasses(marks), !allKeys));
        });
  }

  void read(ChangePosition position) {
    list(
        position,
        lists -> {
          var pass = position.pass().isEmpty() ? marksOf(lists) : position.pass();
          var inPass = only(lists, pass);
          if (isEnough(inPass)) {
            fetch(new ChangePosition(position.read(), pass, position.nextKey()), inPass);
          } else if (isEnough(lists)) {
            // Too many replicas have missed a page of this pass, so another pass begins.
            then.accept(
                new ChangePage.Read(
                    Map.of(), ChangePosition.betweenPasses(position.read()), false));
          } else {
            then.accept(new ChangePage.PositionGone());
          }
        });
  }

  private void list(ChangePosition position, Consumer<Map<Actor, Reply.Changes>> ifEnough) {
    askAll(
        group.set().members().stream().filter(one -> !group.peers().seemsDown(one)).toList(),
        replica ->
            new Request.GetChanges(
                position.read().getOrDefault(replica, Mark.NONE), position.nextKey()),
        Reply.Changes.class,
        lists -> {
          if (meetsEachWrite(lists)) {
            ifEnough.accept(lists);
          } else {
            then.accept(new ChangePage.TooFewReplicas());
          }
        });
  }

  private void fetch(ChangePosition position, Map<Actor, Reply.Changes> lists) {
    Optional<Bytes> end =
        lists.values().stream()
            .flatMap(list -> Stream.ofNullable(list.next()))
            .min(Comparator.naturalOrder());
    List<Bytes> keys =
        lists.values().stream()
            .flatMap(list -> list.keys().stream())
            .filter(key -> end.isEmpty() || key.compareTo(end.get()) < 0)
            .distinct()
            .sorted()
            .toList();
    if (keys.isEmpty()) {
      answer(Map.of(), position, only(position.pass(), lists), end.orElse(null));
      return;
    }
    askAll(
        List.copyOf(lists.keySet()),
        _ -> new Request.GetKeys(keys),
        Reply.Page.class,
        pages -> {
          if (isEnough(only(lists, pages))) {
            var page = QuorumScan.merged(pages.values(), Comparator.naturalOrder(), group.policy());
            Bytes next = page.next() != null ? page.next() : end.orElse(null);
            answer(page.keys(), position, only(position.pass(), pages), next);
          } else {
            then.accept(new ChangePage.TooFewReplicas());
          }
        });
  }

  /// @param pass the replicas that are still in the pass. The others keep their older marks
  private void answer(
      Map<Bytes, Siblings> keys,
      ChangePosition position,
      Map<Actor, Mark> pass,
      @Nullable Bytes next) {
    if (next != null) {
      then.accept(
          new ChangePage.Read(keys, new ChangePosition(position.read(), pass, next), false));
      return;
    }
    var read = new TreeMap<>(position.read());
    read.putAll(pass);
    read.keySet().retainAll(group.set().members());
    then.accept(new ChangePage.Read(keys, ChangePosition.betweenPasses(read), true));
  }

  /// A deleted key is removed only after all replicas have had its tombstone. So one replica that
  /// remembers its removals is enough.
  private boolean isEnough(Map<Actor, Reply.Changes> lists) {
    return meetsEachWrite(lists) && lists.values().stream().anyMatch(Reply.Changes::hasAllRemovals);
  }

  /// Whether these replicas include one of any W. R plays no part, as R + W may be at most N.
  private boolean meetsEachWrite(Map<Actor, ?> answers) {
    int needed = Math.min(quorums.n() - quorums.w() + 1, group.set().to().size());
    return !answers.isEmpty() && group.set().isQuorum(answers.keySet(), needed);
  }

  private static Map<Actor, Mark> marksOf(Map<Actor, Reply.Changes> lists) {
    var marks = new TreeMap<Actor, Mark>();
    lists.forEach((replica, list) -> marks.put(replica, list.now()));
    return marks;
  }

  private static <T> Map<Actor, T> only(Map<Actor, T> all, Map<Actor, ?> wanted) {
    var kept = new TreeMap<>(all);
    kept.keySet().retainAll(wanted.keySet());
    return kept;
  }

  /// Waits for all replies, because a write with a lower W may be on only one replica.
  private <T extends Reply> void askAll(
      List<Actor> replicas,
      Function<Actor, Request> request,
      Class<T> expected,
      Consumer<Map<Actor, T>> ended) {
    var replies = new TreeMap<Actor, T>();
    int[] awaited = {replicas.size()};
    if (replicas.isEmpty()) {
      ended.accept(replies);
    }
    for (var replica : replicas) {
      group.ask(
          replica,
          request.apply(replica),
          reply -> {
            if (expected.isInstance(reply)) {
              replies.put(replica, expected.cast(reply));
            }
            if (--awaited[0] == 0) {
              ended.accept(replies);
            }
          });
    }
  }
}
