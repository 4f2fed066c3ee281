package io.ringhold.verify.byname;

/// Something that a native image has only if it is registered.
///
/// @param member of the kinds METHODS and FIELDS a name or [#ALL], otherwise empty
public record Need(Kind kind, String name, String member) {
  /// All methods of a class, without its constructors.
  static final String ALL = "*";

  public static final String CONSTRUCTOR = "<init>";

  public enum Kind {
    TYPE,
    METHODS,
    FIELDS,
    PROXY,
    SERIALIZABLE,
    RESOURCE,
    /// A call of FFM or JNI. The server makes none, and [Metadata] cannot register one.
    FOREIGN,
    /// A class that [LookupAgent] could not change.
    UNOBSERVED
  }

  public Need(Kind kind, String name) {
    this(kind, name, "");
  }

  @Override
  public String toString() {
    return (kind + " " + name + " " + member).strip();
  }
}
