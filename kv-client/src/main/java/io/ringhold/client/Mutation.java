package io.ringhold.client;

/// Any change of a batch. An [Edit] is no [Operation], because programs rely on an operation being
/// a put or a delete.
public sealed interface Mutation permits Operation, Edit {
  byte[] key();

  Condition condition();
}
