package io.ringhold.cli.lock;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/// The descendants of a process. A process that was seen once stays a member when it loses its
/// parent.
final class ProcessTree {
  private final ProcessHandle root;
  private final Set<ProcessHandle> members = new LinkedHashSet<>(); // parents first
  private final Set<ProcessHandle> signalled = new HashSet<>();

  ProcessTree(ProcessHandle root) {
    this.root = root;
  }

  /// Adds new descendants and drops dead ones. Reading the process table takes some milliseconds.
  void refresh() {
    members.removeIf(member -> !member.isAlive());
    signalled.retainAll(members);
    var found = new LinkedHashSet<>(root.descendants().toList());
    for (ProcessHandle member : members) {
      if (found.add(member)) {
        member.descendants().forEach(found::add);
      }
    }
    members.addAll(found);
  }

  boolean isGone() {
    return members.stream().noneMatch(ProcessHandle::isAlive);
  }

  /// Sends SIGTERM to each process, at most once. A child that appears after its parent was
  /// signalled is taken to be part of the shutdown, and is signalled only once it is orphaned.
  void terminate() {
    refresh();
    var now = new LinkedHashSet<ProcessHandle>();
    for (ProcessHandle member : members) {
      if (!signalled.contains(member)
          && member.parent().filter(members::contains).map(now::contains).orElse(true)) {
        now.add(member);
      }
    }
    signalled.addAll(now);
    now.forEach(ProcessHandle::destroy);
  }

  void kill() {
    refresh();
    members.forEach(ProcessHandle::destroyForcibly);
  }
}
