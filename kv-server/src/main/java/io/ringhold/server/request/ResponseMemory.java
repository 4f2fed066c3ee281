package io.ringhold.server.request;

import io.ringhold.server.access.Identity;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.transaction.ReadMemory;

/// Reserves memory for one call's responses from the budget of all calls. When the budget is
/// exhausted, the call fails with `OVERLOADED`.
public interface ResponseMemory extends ReadMemory {
  /// Reads a response within the memory budget. Its size is known only afterwards: if it does not
  /// fit, it is dropped, and read again when that much memory is free.
  ///
  /// @param expected the bytes to reserve before reading, or 0 if the response is usually small
  /// @param read reads the response, and reports its size to [#grows]
  <T> T answer(long expected, BlockingTask<T> read) throws InterruptedException;

  void grows(long bytes);

  /// Reduces the reservation for the response to `bytes`, and frees the rest.
  void shrinksTo(long bytes);

  /// Raises the reservation to `bytes`, even beyond the budget: a write may be applied already.
  void sends(long bytes);

  /// Fails if the budget is exceeded. Each request of a pipelined call checks it, like a new call.
  void requireRoom();

  /// Counts this call as a watch until it ends. It fails when the node or the user has too many.
  void admitWatch(Identity who);
}
