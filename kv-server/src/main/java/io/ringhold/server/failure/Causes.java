package io.ringhold.server.failure;

import com.google.common.base.Throwables;
import java.io.EOFException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/// Turns an exception and its causes into a readable message without Java class names.
public final class Causes {
  /// Matches Java class names in error messages, also those that Ratis appends to a group's id.
  private static final Pattern CLASS_NAME =
      Pattern.compile(
          "\\b(?:javax?|jdk|sun|org|io|com)(?:\\.[a-z]\\w*)+\\.[A-Z]\\S* ?"
              + "|(?<=@group-\\p{XDigit}{12})(?:-[A-Z]\\w+)+");

  private Causes() {}

  /// Describes the root cause, which has the details, such as a file name. Wrappers are ignored.
  public static String message(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    if (cause instanceof FileSystemException file && file.getReason() == null) {
      return file.getFile() + ": " + kind(cause);
    }
    // The messages that the JVM gives these defects consist of code.
    if (cause.getMessage() == null
        || cause instanceof NullPointerException
        || cause instanceof ClassCastException) {
      return kind(cause);
    }
    String words = CLASS_NAME.matcher(cause.getMessage()).replaceAll("").strip();
    return words.isEmpty() ? kind(cause) : words;
  }

  /// Returns the outermost message, which says what was being done; without one, [#message].
  public static String withContext(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    return failure.getCause() != null && failure.getMessage() instanceof String own
        ? CLASS_NAME.matcher(own.replace(cause.toString(), message(cause))).replaceAll("")
        : message(cause);
  }

  private static String kind(Throwable cause) {
    return switch (cause) {
      case NoSuchFileException _ -> "no such file or directory";
      case AccessDeniedException _ -> "permission denied";
      case FileAlreadyExistsException _ -> "it exists already";
      case NotDirectoryException _ -> "not a directory";
      case FileSystemException _ -> "the file system refused";
      case EOFException _ -> "the data ends too early";
      case ClosedChannelException _ -> "the file or connection was closed";
      case TimeoutException _ -> "no answer came in time";
      case InterruptedException _ -> "it was interrupted";
      default -> "an internal error";
    };
  }

  /// Returns the message for a port that could not be bound.
  public static String cannotListen(String host, int port, String setting, Throwable cause) {
    return "cannot listen on %s:%d (%s): %s. Stop the program that uses this port, or set another one"
        .formatted(host, port, setting, message(cause));
  }
}
