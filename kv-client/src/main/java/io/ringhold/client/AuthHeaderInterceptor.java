package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;

/// Adds the `authorization` header, with the password or token of a [Login], to each gRPC call.
final class AuthHeaderInterceptor implements ClientInterceptor {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Duration READ_AGAIN = Duration.ofSeconds(10);

  private final Login login;
  private volatile String value;
  private volatile long readAtNanos = System.nanoTime();

  /// @throws IllegalArgumentException when the token cannot be read
  AuthHeaderInterceptor(Login login) {
    this.login = login;
    try {
      this.value = read(login);
    } catch (IOException e) {
      throw new IllegalArgumentException("the token cannot be read: " + e.getMessage(), e);
    }
  }

  private static String read(Login login) throws IOException {
    if (login instanceof Login.Password password) {
      var pair = password.user() + ":" + password.password();
      return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    }
    return "Bearer " + token(((Login.TokenFile) login).file());
  }

  static String token(Path file) throws IOException {
    // A header cannot carry zeros.
    String token = SecretFile.read(file, "token").replace("\0", "").strip();
    if (!token.matches("[ -~]*")) {
      throw new IOException(file + " is not one line of ASCII; give a file with only the token");
    }
    return token;
  }

  private String value() {
    if (login instanceof Login.TokenFile
        && System.nanoTime() - readAtNanos > READ_AGAIN.toNanos()) {
      readAtNanos = System.nanoTime();
      try {
        value = read(login);
      } catch (IOException e) {
        // The file is being replaced at this moment, and the previous token may still be valid.
      }
    }
    return value;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.put(AUTHORIZATION, value());
        super.start(listener, headers);
      }
    };
  }
}
