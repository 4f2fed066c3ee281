package io.ringhold.tooling.console;

import java.io.EOFException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.regex.Pattern;

/// Ends a command with an exit code and one line on stderr that says what happened and what to do.
public final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Pattern CLASS_NAME =
      Pattern.compile("\\b([a-z]\\w*\\.)+[A-Z][\\w$]*(Exception|Error)\\b(: )?");

  private final int exitCode;

  private Failure(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  public static Failure of(int exitCode, String message) {
    return new Failure(exitCode, message);
  }

  public static Failure refused(String message) {
    return new Failure(ExitCode.REFUSED, message);
  }

  public static Failure usage(String message) {
    return new Failure(ExitCode.USAGE, message);
  }

  public static Failure unavailable(String message) {
    return new Failure(ExitCode.UNAVAILABLE, message);
  }

  public int exitCode() {
    return exitCode;
  }

  /// Says in one line what went wrong. Java's own messages are often missing, name classes, or are
  /// nothing but the name of a file.
  public static String reason(Throwable e) {
    if (e.getCause() instanceof Throwable cause
        && (e.getMessage() == null || cause.toString().equals(e.getMessage()))) {
      return reason(cause);
    }
    return switch (e) {
      case FileSystemException file -> reasonOfFile(file);
      case ClosedChannelException _ -> "the connection or file was closed";
      case EOFException _ -> "the input ended too early";
      case InterruptedException _ -> "it was interrupted";
      case OutOfMemoryError _ -> "there is not enough memory";
      case NullPointerException _, ClassCastException _ ->
          "a value was missing or of the wrong kind";
      case LinkageError _ -> "a part of the program could not be loaded; install it again";
      default ->
          e.getMessage() instanceof String message && !message.isBlank()
              ? CLASS_NAME.matcher(message.lines().findFirst().orElseThrow()).replaceAll("")
              : "the cause is not known";
    };
  }

  private static String reasonOfFile(FileSystemException e) {
    return switch (e) {
      case NoSuchFileException missing -> missing.getFile() + " does not exist";
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case FileAlreadyExistsException other -> other.getFile() + " exists and is not a directory";
      case NotDirectoryException other -> other.getFile() + " is not a directory";
      case DirectoryNotEmptyException full -> full.getFile() + " is not empty";
      default -> e.getFile() + ": " + e.getReason();
    };
  }
}
