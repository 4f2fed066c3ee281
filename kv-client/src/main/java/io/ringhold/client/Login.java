package io.ringhold.client;

import java.nio.file.Path;

/// The password or token with which a client authenticates. For certificates, see [TlsFiles].
public sealed interface Login {
  record Password(String user, String password) implements Login {
    @Override
    public String toString() {
      return "Password[user=" + user + "]";
    }
  }

  /// A JSON Web Token, such as that of a pod's service account. The file is read again from time to
  /// time, since tokens are renewed.
  record TokenFile(Path file) implements Login {}
}
