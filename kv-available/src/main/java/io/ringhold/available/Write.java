package io.ringhold.available;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// One write: a ticket from the nearest replica, a dot from the same, then copies to all others.
///
/// Until a ticket is spent, a failure means "not applied". After that it means "indeterminate", and
/// no other replica is asked for a dot: the write would exist twice.
final class Write {
  private final Group group;
  private final Hints hints;
  private final Blob key;
  private final Change change;
  private final int w;
  private final long nowMs;
  private final Consumer<Outcome> then;
  private final Deque<Actor> untried;
  private final List<Actor> stored = new ArrayList<>();
  private int awaited;
  private boolean answered;

  Write(
      Group group,
      Hints hints,
      Blob key,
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
    // Those that have failed just now would hardly take a copy. Giving up here spares the client
    // an indeterminate write.
    if (!group.set().isQuorum(untried, w)) {
      refuse(Refusal.unavailable("fewer than W = " + w + " replicas can be reached"));
      return;
    }
    var replica = untried.remove();
    group.ask(
        replica,
        new Request.Reserve(),
        reply -> {
          if (reply instanceof Reply.Ticket(long ticket)) {
            issue(replica, ticket);
          } else {
            reserve();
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
    var copy = new Request.Merge(key, siblings);
    for (var replica : group.set().members()) {
      if (!replica.equals(issuer)) {
        awaited++;
        group.ask(
            replica,
            copy,
            reply -> {
              awaited--;
              if (reply instanceof Reply.Merged) {
                stored.add(replica);
              } else {
                hints.keep(replica, group.set().epoch(), copy, nowMs);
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
