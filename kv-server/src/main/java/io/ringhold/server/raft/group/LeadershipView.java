package io.ringhold.server.raft.group;

/// The view of a replica that the ReadIndex protocol needs to confirm that it is still the leader.
public interface LeadershipView {
  int shard();

  LeadershipStatus leadership();

  boolean stillLeads(long term);
}
