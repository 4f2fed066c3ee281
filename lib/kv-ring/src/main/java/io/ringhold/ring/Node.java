package io.ringhold.ring;

/// The name and availability zone of a node, as input to replica placement.
///
/// @param name unique in the cluster; also decides the node's places on the ring
/// @param zone the name of its failure domain, which may be empty
public record Node(String name, String zone) {}
