package io.ringhold.client;

/// The node to which one RPC attempt is sent, and how it is sent.
///
/// @param direct whether the node is asked as the leader, and must not forward the request
/// @param paced whether the request is a transaction's read that the [TxnPacer] may hold back
record RpcTarget(String address, boolean direct, boolean paced) {
  RpcTarget(String address, boolean direct) {
    this(address, direct, false);
  }
}
