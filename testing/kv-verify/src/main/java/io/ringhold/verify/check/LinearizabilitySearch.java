package io.ringhold.verify.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Looks for an order of one key's operations that explains all answers and contradicts no clock:
/// the algorithm of Wing and Gong ("Testing and verifying concurrent objects", 1993) with the cache
/// of Lowe ("Testing for linearizability", 2017).
///
/// It walks through calls and returns by time. A write that the state allows is taken as the next
/// step and leaves the list, and with it go all reads that may then take place, since those never
/// spoil anything. A return whose call was not taken yet means that the last write was wrong. What
/// has been taken and the state in which that ended are remembered, so that no combination is tried
/// twice. It needs exponential time in the worst case, hence the bound.
final class LinearizabilitySearch {
  enum Verdict {
    LINEARIZABLE,
    VIOLATED,
    /// The search reached its limit, so the key is neither proven correct nor wrong.
    UNDECIDED
  }

  /// @param stuckAt the operation that the best attempt could not explain; null without a violation
  record Result(Verdict verdict, @Nullable KeyOperation stuckAt) {}

  /// A search state: the operations linearized so far, and the register's value after them.
  private record Configuration(BitSet taken, int state) {}

  /// A call or a return in the linked list that the search unlinks from and backtracks over.
  private static final class Moment {
    final int step;
    final long nanos;
    final @Nullable Moment call;
    @Nullable Moment ending;
    @Nullable Moment before;
    @Nullable Moment after;

    Moment(int step, long nanos, @Nullable Moment call) {
      this.step = step;
      this.nanos = nanos;
      this.call = call;
    }

    void unlink() {
      if (before != null) {
        before.after = after;
      }
      if (after != null) {
        after.before = before;
      }
    }

    void relink() {
      if (before != null) {
        before.after = this;
      }
      if (after != null) {
        after.before = this;
      }
    }
  }

  private record Taken(Moment call, int stateBefore) {}

  /// A backtracking point: the chosen write, and how many operations were linearized before it.
  private record Choice(Moment call, int takenBefore) {}

  private final List<RegisterModel.Step> steps;
  private final long configurationsMax;
  private final Moment head = new Moment(-1, Long.MIN_VALUE, null);
  private final Set<Configuration> tried = new HashSet<>();
  private final List<Taken> taken = new ArrayList<>();
  private final List<Choice> choices = new ArrayList<>();
  private final BitSet takenSteps = new BitSet();
  private int state = RegisterModel.ABSENT;
  private int open;
  private int best = -1;
  private @Nullable KeyOperation stuckAt;

  private LinearizabilitySearch(List<RegisterModel.Step> steps, long configurationsMax) {
    this.steps = steps;
    this.configurationsMax = configurationsMax;
    link();
  }

  /// Searches for a linearization of the steps, and gives up after `configurationsMax` states.
  static Result of(List<RegisterModel.Step> steps, long configurationsMax) {
    return new LinearizabilitySearch(steps, configurationsMax).search();
  }

  // At the same nanosecond, calls come before returns, so the two operations overlap.
  private void link() {
    List<Moment> moments = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      RegisterModel.Step step = steps.get(i);
      var call = new Moment(i, step.start(), null);
      moments.add(call);
      if (step.mustTakePlace()) {
        call.ending = new Moment(i, step.end(), call);
        moments.add(call.ending);
        open++;
      }
    }
    moments.sort(
        Comparator.<Moment>comparingLong(moment -> moment.nanos)
            .thenComparing(moment -> moment.call != null));
    Moment last = head;
    for (Moment moment : moments) {
      last.after = moment;
      moment.before = last;
      last = moment;
    }
  }

  private Result search() {
    takeReads();
    Moment at = head.after;
    while (open > 0 && at != null) {
      if (tried.size() > configurationsMax) {
        return new Result(Verdict.UNDECIDED, null);
      }
      if (at.call == null) {
        at = choose(at) ? head.after : at.after;
      } else {
        remember(at);
        if (choices.isEmpty()) {
          return new Result(Verdict.VIOLATED, stuckAt);
        }
        at = takeBack();
      }
    }
    return new Result(Verdict.LINEARIZABLE, null);
  }

  private boolean choose(Moment call) {
    RegisterModel.Step step = steps.get(call.step);
    if (step.isRead() || !step.isPossibleIn(state)) {
      return false;
    }
    choices.add(new Choice(call, taken.size()));
    take(call, step.leaves());
    takeReads();
    if (tried.add(new Configuration((BitSet) takenSteps.clone(), state))) {
      return true;
    }
    takeBack();
    return false;
  }

  private void takeReads() {
    Moment at = head.after;
    while (at != null && at.call == null) {
      RegisterModel.Step step = steps.get(at.step);
      if (step.isRead() && step.isPossibleIn(state)) {
        take(at, state);
        at = head.after; // what returned first is perhaps not in the way any more
      } else {
        at = at.after;
      }
    }
  }

  private void take(Moment call, int after) {
    taken.add(new Taken(call, state));
    takenSteps.flip(call.step);
    state = after;
    call.unlink();
    if (call.ending != null) {
      call.ending.unlink();
      open--;
    }
  }

  /// Backtracks over the last linearized write and its reads, and returns the event to try next.
  private @Nullable Moment takeBack() {
    Choice choice = choices.removeLast();
    while (taken.size() > choice.takenBefore) {
      Taken last = taken.removeLast();
      Moment call = last.call;
      state = last.stateBefore;
      takenSteps.flip(call.step);
      if (call.ending != null) {
        call.ending.relink();
        open++;
      }
      call.relink();
    }
    return choice.call.after;
  }

  private void remember(Moment ending) {
    if (taken.size() > best) {
      best = taken.size();
      stuckAt = steps.get(ending.step).access();
    }
  }
}
