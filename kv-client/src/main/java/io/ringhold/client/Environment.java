package io.ringhold.client;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads client options from the `RINGHOLD_*` environment variables. An empty one counts as unset.
///
/// The methods throw [IllegalArgumentException] for variables that cannot be used.
public final class Environment {
  private static final String CACERT = "RINGHOLD_CACERT";
  private static final String CERT = "RINGHOLD_CERT";
  private static final String CERT_KEY = "RINGHOLD_CERT_KEY";
  private static final String PASSWORD_FILE = "RINGHOLD_PASSWORD_FILE";

  private final Map<String, String> variables;
  private final Map<String, String> overrides;
  private final UnaryOperator<String> naming;

  public Environment(Map<String, String> variables) {
    this(variables, Map.of(), name -> name);
  }

  /// @param overrides values that replace the variables of the same names, even if they are empty
  /// @param naming maps the name of a variable, such as `RINGHOLD_CACERT`, to what error messages
  ///   call it, such as the program's option `--cacert`
  public Environment(
      Map<String, String> variables, Map<String, String> overrides, UnaryOperator<String> naming) {
    this.variables = Map.copyOf(variables);
    this.overrides = Map.copyOf(overrides);
    this.naming = naming;
  }

  /// Returns the comma-separated node addresses in `RINGHOLD_ENDPOINTS`, if that is set.
  public Optional<String> endpoints() {
    return variable("RINGHOLD_ENDPOINTS");
  }

  /// Returns client options from the variables. The default endpoint is `127.0.0.1:7400`.
  public KvClientOptions options() {
    return options(endpoints().orElse("127.0.0.1:7400"));
  }

  /// @param endpoints `host:port`, or several with commas between them
  public KvClientOptions options(String endpoints) {
    var nodes = Endpoints.of(endpoints);
    var options =
        secure(
            KvClientOptions.to(nodes.addresses().toArray(String[]::new))
                .withConnectTo(connectTo()));
    if (nodes.needTls() && options.tls() == null) {
      throw needsTls("an address with https:// or grpcs://");
    }
    return options;
  }

  /// Adds TLS and the login from the environment. A user name takes precedence over a token.
  public KvClientOptions secure(KvClientOptions options) {
    TlsFiles tls = tls();
    Login login = login();
    if (login != null && tls == null) {
      throw needsTls("a user or a token");
    }
    KvClientOptions secured = tls == null ? options : options.withTls(tls);
    return login == null ? secured : secured.withLogin(login);
  }

  /// Parses `RINGHOLD_CONNECT_TO`, which maps node addresses to the addresses to dial instead.
  private Map<String, String> connectTo() {
    var connectTo = new HashMap<String, String>();
    String pairs =
        variable("RINGHOLD_CONNECT_TO").or(() -> variable("RINGHOLD_DETOURS")).orElse("");
    for (String pair : pairs.isBlank() ? new String[0] : pairs.strip().split(",", -1)) {
      String[] fromAndTo = pair.split("=", -1);
      if (fromAndTo.length != 2
          || !Endpoints.isAddress(fromAndTo[0])
          || !Endpoints.isAddress(fromAndTo[1])) {
        throw new IllegalArgumentException(
            "RINGHOLD_CONNECT_TO: '" + pair + "' is not like node-0.example:7400=127.0.0.1:7400");
      }
      connectTo.put(fromAndTo[0], fromAndTo[1]);
    }
    return connectTo;
  }

  private @Nullable TlsFiles tls() {
    Path authorities = file(CACERT);
    Path certificate = file(CERT);
    Path key = file(CERT_KEY);
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          "%s and %s need each other, and one is missing"
              .formatted(naming.apply(CERT), naming.apply(CERT_KEY)));
    }
    if (authorities == null && certificate != null) {
      throw needsTls("a certificate");
    }
    return authorities == null ? null : new TlsFiles(authorities, certificate, key);
  }

  private @Nullable Login login() {
    String user = variable("RINGHOLD_USER").orElse(null);
    if (user != null) {
      return new Login.Password(user, password(user));
    }
    Path token = file("RINGHOLD_TOKEN_FILE");
    return token == null ? null : new Login.TokenFile(token);
  }

  private String password(String user) {
    Path file = file(PASSWORD_FILE);
    if (file == null) {
      return variable("RINGHOLD_PASSWORD")
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "the password of user %s is missing: give %s or RINGHOLD_PASSWORD"
                      .formatted(user, naming.apply(PASSWORD_FILE))));
    }
    try {
      return SecretFile.read(file, "password");
    } catch (IOException e) {
      throw new IllegalArgumentException("the password cannot be read: " + e.getMessage(), e);
    }
  }

  private IllegalArgumentException needsTls(String what) {
    return new IllegalArgumentException(
        "%s needs %s, because it is used only with TLS; nothing was sent"
            .formatted(what, naming.apply(CACERT)));
  }

  private @Nullable Path file(String name) {
    if ("".equals(overrides.get(name))) {
      throw new IllegalArgumentException(
          naming.apply(name) + " is empty, so nothing was sent; give it a file");
    }
    return variable(name).map(Path::of).orElse(null);
  }

  private Optional<String> variable(String name) {
    if (overrides.containsKey(name)) {
      return Optional.of(overrides.get(name));
    }
    return Optional.ofNullable(variables.get(name))
        .filter(text -> !text.isBlank())
        .map(String::strip);
  }
}
