package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;

/// Coordinates one quorum write: gets a single-use ticket from the nearest replica, spends it there
/// for a [Dot] (the write's id), then copies the write to all other replicas.
///
/// Until a ticket is spent, a failure means "not applied". After that it means "indeterminate", and
/// no other replica is asked for a dot: the write would exist twice.
///
/// A dot supersedes the earlier writes of its actor that the actor does not have. So a replica that
/// [is catching up][Replica#isCatchingUp] gives one only if no other can, and gets the key from the
/// others first.
final class QuorumWrite {
  private final ReplicaSetClient group;
  private final HintedHandoff hints;
  private final Bytes key;
  private final Change change;
  private final int w;
  private final long nowMs;
  private final Consumer<Outcome> then;
  private final Deque<Actor> untried;

  /// The replicas that are still catching up after their start, each with the single-use ticket
  /// that it gave for this write. One of them assigns the write's id only if no other can.
  private final SequencedMap<Actor, Long> catchingUp = new LinkedHashMap<>();

  private final List<Actor> stored = new ArrayList<>();
  private int awaited;
  private boolean answered;

  QuorumWrite(
      ReplicaSetClient group,
      HintedHandoff hints,
      Bytes key,
      Change change,
      int w,
      long nowMs,
      Consumer<Outcome> then) {
    this.group = group;
    this.hints = hints;
    this.key = key;
    this.change = change;
    this.w = w;
    this.nowMs = nowMs;
    this.then = then;
    this.untried = new ArrayDeque<>(group.nearestFirst());
  }

  void begin() {
    group.policy().refusal(change).ifPresentOrElse(this::refuse, this::reserve);
  }

  private void reserve() {
    if (!catchingUp.isEmpty()) {
      untried.removeIf(group.peers()::seemsDown);
    }
    // Those that have failed just now would hardly take a copy. Giving up here spares the client
    // an indeterminate write.
    var left = new ArrayList<>(untried);
    left.addAll(catchingUp.keySet());
    if (!group.set().isQuorum(left, w)) {
      refuse(Refusal.unavailable("fewer than W = " + w + " replicas can be reached"));
      return;
    }
    if (untried.isEmpty()) {
      var first = catchingUp.pollFirstEntry();
      catchUp(first.getKey(), first.getValue(), new ArrayDeque<>(catchingUp.keySet()));
      return;
    }
    var replica = untried.remove();
    group.ask(
        replica,
        new Request.Reserve(change.removes()),
        reply -> {
          switch (reply) {
            case Reply.Ticket ticket when ticket.catchingUp() -> {
              catchingUp.put(replica, ticket.number());
              reserve();
            }
            case Reply.Ticket ticket -> issue(replica, ticket.number());
            default -> reserve();
          }
        });
  }

  /// Merges the key's versions from `others` into `issuer`, then spends its ticket on the write.
  private void catchUp(Actor issuer, long ticket, Deque<Actor> others) {
    if (others.isEmpty()) {
      issue(issuer, ticket);
      return;
    }
    copy(others.remove(), issuer, () -> catchUp(issuer, ticket, others), this::reserve);
  }

  private void copy(Actor from, Actor to, Runnable then, Runnable ifNotTaken) {
    group.ask(
        from,
        new Request.Get(key),
        reply -> {
          if (reply instanceof Reply.State(var siblings)) {
            group.ask(
                to,
                new Request.Merge(key, siblings),
                merged -> (merged instanceof Reply.Merged ? then : ifNotTaken).run());
          } else {
            then.run();
          }
        });
  }

  private void issue(Actor issuer, long ticket) {
    group.ask(
        issuer,
        new Request.Issue(ticket, key, change, nowMs),
        reply -> {
          if (reply instanceof Reply.State(var siblings)) {
            replicate(issuer, siblings);
          } else if (reply instanceof Reply.Refused(var refusal)) {
            refuse(refusal);
          } else if (reply instanceof Reply.WrongEpoch) {
            reserve();
          } else {
            answer(new Outcome.Indeterminate("the first replica has not confirmed the write"));
          }
        });
  }

  private void replicate(Actor issuer, Siblings siblings) {
    stored.add(issuer);
    var merge = new Request.Merge(key, siblings);
    // The context of a remove may have the `seen` of another replica, which is ahead of the
    // issuer's for as long as a third is away. Only with that in the key's vector is the tombstone
    // spent.
    boolean isBehind = !siblings.vector().covers(change.context());
    for (var replica : group.set().members()) {
      if (!replica.equals(issuer)) {
        awaited++;
        group.ask(
            replica,
            merge,
            reply -> {
              awaited--;
              if (reply instanceof Reply.Merged) {
                stored.add(replica);
                if (isBehind) {
                  copy(replica, issuer, () -> {}, () -> {});
                }
              } else {
                hints.keep(replica, group.set().epoch(), merge, nowMs);
              }
              decide(siblings);
            });
      }
    }
    decide(siblings);
  }

  private void decide(Siblings siblings) {
    if (group.set().isQuorum(stored, w)) {
      answer(new Outcome.Done(siblings));
    } else if (awaited == 0) {
      answer(new Outcome.Indeterminate("fewer than W = " + w + " replicas have confirmed it"));
    }
  }

  private void refuse(Refusal refusal) {
    answer(new Outcome.NotApplied(refusal));
  }

  private void answer(Outcome outcome) {
    if (!answered) {
      answered = true;
      then.accept(outcome);
    }
  }
}
