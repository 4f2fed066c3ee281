package io.ringhold.server.transaction;

/// One call's share of the node's memory for answers.
public interface ReadMemory {
  /// Raises the call's reservation to cover `bytes` in total. Returns false if the node lacks room.
  boolean tryReserve(long bytes);

  /// Like [#tryReserve], but may use the node's whole budget. It is for the answer to an applied
  /// write, whose values are on the heap already and whose client cannot simply ask again.
  boolean tryReserveAfterWrite(long bytes);

  /// Like [#tryReserve], but waits briefly for room, and throws `OVERLOADED` if none becomes free.
  void reserveOrWait(long bytes) throws InterruptedException;
}
