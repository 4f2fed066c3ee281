package io.ringhold.client;

/// Any change of a batch. [Edit] does not extend [Operation], because that would break exhaustive
/// switches over puts and deletes.
public sealed interface Mutation permits Operation, Edit {
  byte[] key();

  Condition condition();
}
