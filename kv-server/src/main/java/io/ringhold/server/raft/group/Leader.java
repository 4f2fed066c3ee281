package io.ringhold.server.raft.group;

/// The side of a replica that is needed to confirm that it leads.
public interface Leader {
  int shard();

  Standing standing();

  boolean stillLeads(long term);
}
