package io.ringhold.tooling.connection;

import io.ringhold.client.Environment;
import io.ringhold.client.KvClientOptions;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The TLS and login options of `kv`: trusted CAs, client certificate, user, password and token.
public final class CredentialOptions {
  private static final Map<String, String> OPTION_OF_VARIABLE =
      Map.of(
          "RINGHOLD_CACERT", "--cacert",
          "RINGHOLD_CERT", "--cert",
          "RINGHOLD_CERT_KEY", "--cert-key",
          "RINGHOLD_PASSWORD_FILE", "--password-file",
          "RINGHOLD_TOKEN_FILE", "--token-file");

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
    try {
      return environment().secure(options);
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Returns the credentials from the environment variables, with these options taking precedence.
  public Environment environment() {
    if (user != null && tokenFile != null) {
      throw Failure.usage("--user and --token-file both say who you are; give only one of them");
    }
    var variables = new HashMap<>(console.environment());
    // A user would win over a token, and either over a certificate.
    if (cert != null || tokenFile != null) {
      variables.remove("RINGHOLD_USER");
      variables.remove("RINGHOLD_TOKEN_FILE");
    }
    var overrides = new HashMap<String, String>();
    overrule(overrides, "RINGHOLD_CACERT", cacert);
    overrule(overrides, "RINGHOLD_CERT", cert);
    overrule(overrides, "RINGHOLD_CERT_KEY", certKey);
    overrule(overrides, "RINGHOLD_USER", user);
    overrule(overrides, "RINGHOLD_PASSWORD_FILE", passwordFile);
    overrule(overrides, "RINGHOLD_TOKEN_FILE", tokenFile);
    return new Environment(
        variables, overrides, name -> OPTION_OF_VARIABLE.get(name) + " (or " + name + ")");
  }

  private static void overrule(
      Map<String, String> overrides, String name, @Nullable Object option) {
    if (option != null) {
      overrides.put(name, option.toString());
    }
  }
}
