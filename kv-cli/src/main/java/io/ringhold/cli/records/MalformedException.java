package io.ringhold.cli.records;

/// Reports invalid content in an input file. The caller adds the file name and line number.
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
