package io.ringhold.client;

/// The node to which one RPC attempt is sent.
///
/// @param direct the node is asked because it leads, and shall not pass the request on
record RpcTarget(String address, boolean direct) {}
