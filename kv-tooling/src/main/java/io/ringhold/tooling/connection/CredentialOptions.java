package io.ringhold.tooling.connection;

import io.ringhold.client.KvClientOptions;
import io.ringhold.client.Login;
import io.ringhold.client.TlsFiles;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Encoding;
import io.ringhold.tooling.console.Failure;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Whom kv trusts, and who it says that it is.
public final class CredentialOptions {
  private static final int SECRET_BYTES_MAX = 1 << 16;

  private final Console console;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = {
        "Use TLS, and trust the certificate authorities in this file (or RINGHOLD_CACERT).",
        "Without either, the connection is not encrypted."
      })
  private @Nullable Path cacert;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "The certificate to show to the nodes (or RINGHOLD_CERT).")
  private @Nullable Path cert;

  @Option(
      names = "--cert-key",
      paramLabel = "FILE",
      description = "The key of that certificate (or RINGHOLD_CERT_KEY).")
  private @Nullable Path certKey;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = {
        "The user (or RINGHOLD_USER). Its password comes from --password-file or from",
        "RINGHOLD_PASSWORD."
      })
  private @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "A file with the password (or RINGHOLD_PASSWORD_FILE).")
  private @Nullable Path passwordFile;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "A token that says who you are, such as a service account's (or RINGHOLD_TOKEN_FILE).")
  private @Nullable Path tokenFile;

  public CredentialOptions(Console console) {
    this.console = console;
  }

  public KvClientOptions in(KvClientOptions options) {
    TlsFiles tls = tls();
    Login login = login();
    if (login != null && tls == null) {
      throw Failure.usage(
          "a user or a token needs --cacert (or RINGHOLD_CACERT): without TLS anybody on the way could read the secret");
    }
    KvClientOptions secured = tls == null ? options : options.withTls(tls);
    return login == null ? secured : secured.withLogin(login);
  }

  private @Nullable TlsFiles tls() {
    Path authorities = file(cacert, "RINGHOLD_CACERT");
    Path certificate = file(cert, "RINGHOLD_CERT");
    Path key = file(certKey, "RINGHOLD_CERT_KEY");
    if ((certificate == null) != (key == null)) {
      throw Failure.usage(
          "--cert (or RINGHOLD_CERT) and --cert-key (or RINGHOLD_CERT_KEY) need each other, and one is missing");
    }
    if (authorities == null && certificate != null) {
      throw Failure.usage(
          "--cert needs --cacert (or RINGHOLD_CACERT), as it is used only with TLS");
    }
    return authorities == null ? null : new TlsFiles(authorities, certificate, key);
  }

  private @Nullable Login login() {
    if (user != null && tokenFile != null) {
      throw Failure.usage("--user and --token-file both say who you are; give only one of them");
    }
    // Options take precedence over variables, and a server looks at a login before a certificate.
    if (cert != null && user == null && tokenFile == null) {
      return null;
    }
    String name = user == null && tokenFile == null ? variable("RINGHOLD_USER") : user;
    if (name == null) {
      Path token = file(tokenFile, "RINGHOLD_TOKEN_FILE");
      return token == null ? null : new Login.TokenFile(token);
    }
    Path file = file(passwordFile, "RINGHOLD_PASSWORD_FILE");
    String password = file == null ? variable("RINGHOLD_PASSWORD") : content(file);
    if (password == null) {
      throw Failure.usage(
          "the password of user " + name + " is missing: --password-file or RINGHOLD_PASSWORD");
    }
    return new Login.Password(name, password);
  }

  private static String content(Path file) {
    try {
      return Encoding.text(bytes(file)).strip();
    } catch (CharacterCodingException _) {
      throw Failure.usage(
          "the password in "
              + file
              + " is not UTF-8 or UTF-16, so it was not sent; save the file as UTF-8");
    }
  }

  private static byte[] bytes(Path file) {
    try (var in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(SECRET_BYTES_MAX + 1);
      if (bytes.length > SECRET_BYTES_MAX) {
        throw Failure.usage(file + " has more than 64 KiB; give a file with only the password");
      }
      return bytes;
    } catch (IOException e) {
      String why =
          e instanceof FileSystemException known
              ? Failure.reason(known)
              : file + ": " + e.getMessage();
      throw Failure.usage("the password cannot be read: " + why);
    }
  }

  private @Nullable String variable(String name) {
    String value = console.environment().getOrDefault(name, "");
    return value.isBlank() ? null : value.strip();
  }

  private @Nullable Path file(@Nullable Path option, String variable) {
    String named = variable(variable);
    return option != null || named == null ? option : Path.of(named);
  }
}
