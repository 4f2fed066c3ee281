package io.ringhold.server.failure;

/// Work that blocks, and throws a [Failure] when it has no result.
public interface Attempt<T> {
  T make() throws InterruptedException;
}
