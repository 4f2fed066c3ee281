package io.ringhold.client;

/// A value does not fit its [Codec], or a stored key is not UTF-8. The call has changed nothing.
public final class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CodecException(String message, Exception cause) {
    super(message + " (" + cause + ")", cause);
  }
}
