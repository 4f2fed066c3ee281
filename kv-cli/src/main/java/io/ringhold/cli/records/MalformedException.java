package io.ringhold.cli.records;

/// A line of a file is not what it should be. The message goes behind the names of file and line.
public final class MalformedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String what;

  public MalformedException(String what) {
    super(what);
    this.what = what;
  }

  public String what() {
    return what;
  }
}
