package io.ringhold.server.access;

/// The principal that makes a call: a user, an administrator or another node.
///
/// @param name the user's name, or `node` or `admin` for the holder of such a certificate
/// @param isTrusted whether the caller may do everything, regardless of roles
public record Identity(String name, boolean isTrusted) {
  /// Another node of the cluster. It has already authorized the requests that it forwards.
  public static final Identity NODE = new Identity("node", true);

  /// The holder of an admin certificate. It needs no role, so the owner cannot be locked out.
  public static final Identity ADMIN = new Identity("admin", true);

  /// Any caller of a node that has no certificates. It may do everything.
  public static final Identity EVERYBODY = new Identity("everybody", true);

  /// A caller without credentials. It has the permissions of the user `anonymous`.
  public static final Identity ANONYMOUS = user("anonymous");

  public static Identity user(String name) {
    return new Identity(name, false);
  }
}
