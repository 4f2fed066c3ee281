package io.ringhold.server.access;

/// The principal that makes a call: a user, an administrator or another node.
///
/// @param name of a user, or what the certificate says: `node`, `admin`
/// @param isTrusted may do everything, whatever the roles say
public record Identity(String name, boolean isTrusted) {
  /// Another node of the cluster. It has checked what it passes on.
  public static final Identity NODE = new Identity("node", true);

  /// Whoever has a certificate for this. So nobody can lock out the owner of the cluster.
  public static final Identity ADMIN = new Identity("admin", true);

  /// Whoever reaches a node without certificates.
  public static final Identity EVERYBODY = new Identity("everybody", true);

  /// A caller that does not say who it is. It may do what a user of this name may.
  public static final Identity ANONYMOUS = user("anonymous");

  public static Identity user(String name) {
    return new Identity(name, false);
  }
}
