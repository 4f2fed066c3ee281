package io.ringhold.client;

/// The node to which one RPC attempt is sent.
///
/// @param direct whether the node is asked as the leader, and must not forward the request
record RpcTarget(String address, boolean direct) {}
