package io.ringhold.server.edge.login;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.quarkus.grpc.GlobalInterceptor;
import io.ringhold.api.admin.v1.UploadShardRequest;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.Identity;
import io.ringhold.server.access.Permission;
import io.ringhold.server.edge.connections.ConnectionLimiter;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.tls.Certificates;
import io.ringhold.server.tokens.TokenIssuers;
import io.ringhold.server.wire.GrpcErrors;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.spi.Prioritized;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates each call by certificate, password or token, and checks that the caller may use
/// the method. Permissions on keys are checked later, in the request layer, for [#caller].
///
/// A node without certificates asks nobody: whoever reaches it may do everything.
@GlobalInterceptor
@ApplicationScoped
public class AuthInterceptor implements ServerInterceptor, Prioritized {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";
  private static final Context.Key<Identity> CALLER = Context.key("ringhold-caller");
  private static final Context.Key<Runnable> RECHECK = Context.key("ringhold-login-recheck");

  /// The limit on concurrent health checks. They need no login, but use the shared memory budget.
  private static final int UNKNOWN_CALLERS_MAX = 1_000;

  private final AtomicInteger unknownCallers = new AtomicInteger();
  private final Optional<Certificates> certificates;
  private final TokenIssuers issuers;
  private final NodeHolder nodes;
  private final ConnectionLimiter connections;
  private final Counter plaintextCalls;

  AuthInterceptor(
      Optional<Certificates> certificates,
      TokenIssuers issuers,
      NodeHolder nodes,
      ConnectionLimiter connections,
      MeterRegistry registry) {
    this.plaintextCalls =
        Counter.builder("ringhold.plaintext.calls")
            .description("Calls without TLS to a node that has certificates.")
            .register(registry);
    this.certificates = certificates;
    this.issuers = issuers;
    this.nodes = nodes;
    this.connections = connections;
  }

  public static Identity caller() {
    return Objects.requireNonNullElse(CALLER.get(), Identity.ANONYMOUS);
  }

  /// Checks the credentials of the current call again, for a stream that brings new requests.
  ///
  /// @throws Failure if they have expired or were revoked
  public static void recheck() {
    if (RECHECK.get() instanceof Runnable recheck) {
      recheck.run();
    }
  }

  /// Checks the credentials of the current call again, before a stream sends more data.
  ///
  /// @throws Failure if they have expired or were revoked. The error is retryable, because the
  ///   client may have newer credentials by now, with which it can resume the stream
  public static void recheckBeforeSending() {
    try {
      recheck();
    } catch (Failure e) {
      throw e.facts().kind() == Failure.Kind.UNAUTHENTICATED ? Errors.loginEnded(e) : e;
    }
  }

  /// Runs this interceptor before all others, because they do work on behalf of the caller.
  @Override
  public int getPriority() {
    return 1;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (certificates.isEmpty()) {
      return proceed(Identity.EVERYBODY, call, headers, next);
    }
    if (certificates.get().acceptsPlaintext()
        && call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null) {
      plaintextCalls.increment();
      connections.used(call.getAttributes(), Identity.EVERYBODY.name());
      return proceed(Identity.EVERYBODY, call, headers, next);
    }
    String method = call.getMethodDescriptor().getFullMethodName();
    MethodPermission required = MethodPermission.of(method);
    Identity caller;
    try {
      // The login of another cluster's client would fail here, and hide the real mistake from it.
      if (!headers.containsKey(PeerClients.STORE_ID) && nodes.servingOrNull() != null) {
        nodes.requireCluster(headers.get(PeerClients.CLUSTER_ID));
      }
      caller = permitted(method, () -> identity(call, headers));
    } catch (Failure e) {
      GrpcErrors.close(call, e);
      return new ServerCall.Listener<>() {};
    }
    if (required == MethodPermission.NOTHING) {
      return counted(caller, call, headers, next);
    }
    connections.used(call.getAttributes(), caller.name());
    Runnable recheck =
        () -> {
          Identity again = permitted(method, () -> identity(call, headers));
          connections.used(call.getAttributes(), again.name());
        };
    Context context = Context.current().withValues(CALLER, caller, RECHECK, recheck);
    // A forwarded call was already audited on the node that received it.
    return required == MethodPermission.ADMIN && !caller.equals(Identity.NODE)
        ? audited(caller, context, call, headers, next)
        : Contexts.interceptCall(context, call, headers, next);
  }

  /// Authenticates and authorizes an HTTP request by its header, and returns its caller's context.
  public Context overHttp(Channel channel, @Nullable String authorization, String method) {
    if (certificates.isEmpty()) {
      return Context.ROOT.withValue(CALLER, Identity.EVERYBODY);
    }
    Supplier<Identity> login =
        () -> {
          if (authorization == null) {
            throw Errors.unauthenticated("this request needs a user with its password, or a token");
          }
          return byHeader(authorization);
        };
    Identity caller = permitted(method, login);
    connections.used(channel, caller.name());
    Runnable recheck = () -> connections.used(channel, permitted(method, login).name());
    return Context.ROOT.withValues(CALLER, caller, RECHECK, recheck);
  }

  private Identity permitted(String method, Supplier<Identity> login) {
    Identity caller = Identity.ANONYMOUS;
    try {
      caller = login.get();
      requirePermitted(caller, method, MethodPermission.of(method));
      return caller;
    } catch (Failure e) {
      nodes.audit().refused(caller, method, e.facts().message());
      throw e;
    }
  }

  private <Q, A> ServerCall.Listener<Q> counted(
      Identity caller, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (unknownCallers.incrementAndGet() > UNKNOWN_CALLERS_MAX) {
      unknownCallers.decrementAndGet();
      GrpcErrors.close(call, Errors.notReady("too many health checks are open on this node"));
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(proceed(caller, call, headers, next)) {
      // One of these two ends every call.
      @Override
      public void onComplete() {
        unknownCallers.decrementAndGet();
        super.onComplete();
      }

      @Override
      public void onCancel() {
        unknownCallers.decrementAndGet();
        super.onCancel();
      }
    };
  }

  private static <Q, A> ServerCall.Listener<Q> proceed(
      Identity caller, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return Contexts.interceptCall(Context.current().withValue(CALLER, caller), call, headers, next);
  }

  private <Q, A> ServerCall.Listener<Q> audited(
      Identity caller,
      Context context,
      ServerCall<Q, A> call,
      Metadata headers,
      ServerCallHandler<Q, A> next) {
    AtomicReference<Message> request = new AtomicReference<>(Empty.getDefaultInstance());
    ServerCall<Q, A> auditing =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            if (!status.isOk() || !isPiece(request.get())) {
              nodes
                  .audit()
                  .done(
                      caller,
                      call.getMethodDescriptor().getFullMethodName(),
                      AuditedFields.print(request.get()),
                      status.getCode().name());
            }
            super.close(status, trailers);
          }
        };
    return new SimpleForwardingServerCallListener<>(
        Contexts.interceptCall(context, auditing, headers, next)) {
      @Override
      public void onMessage(Q message) {
        request.set((Message) message);
        super.onMessage(message);
      }
    };
  }

  /// Whether the request is a data chunk of a restore's upload, which is audited only if it fails.
  private static boolean isPiece(Message request) {
    return request instanceof UploadShardRequest upload && !upload.getFile().isEmpty();
  }

  /// Authenticates a call. An `Authorization` header takes precedence over the certificate.
  private Identity identity(ServerCall<?, ?> call, Metadata headers) {
    String authorization = headers.get(AUTHORIZATION);
    if (authorization != null) {
      return byHeader(authorization);
    }
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return session == null
        ? Identity.ANONYMOUS
        : certificates
            .orElseThrow()
            .identity(session)
            .orElseThrow(() ->
                Errors.unauthenticated(
                    "the certificate is revoked. Ask an administrator for a new one"));
  }

  private Identity byHeader(String authorization) {
    return hasScheme(authorization, BEARER)
        ? byToken(authorization.substring(BEARER.length()).strip())
        : byPassword(authorization);
  }

  /// Whether the header uses this authentication scheme, ignoring case (RFC 9110, 11.1).
  private static boolean hasScheme(String authorization, String scheme) {
    return authorization.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  private Identity byToken(String token) {
    try {
      return issuers.identity(token);
    } catch (TokenIssuers.Refused e) {
      throw Errors.unauthenticated("the token was refused: " + e.getMessage());
    }
  }

  private Identity byPassword(String authorization) {
    String[] userAndPassword = userAndPassword(authorization);
    if (!access().isPasswordOf(userAndPassword[0], userAndPassword[1])) {
      throw Errors.unauthenticated(
          "there is no user '%s', or the password is wrong. An administrator can create the user with kv user set, and make a new password with kv user password"
              .formatted(userAndPassword[0]));
    }
    return Identity.user(userAndPassword[0]);
  }

  private static String[] userAndPassword(String authorization) {
    try {
      if (hasScheme(authorization, BASIC)) {
        byte[] decoded =
            Base64.getDecoder().decode(authorization.substring(BASIC.length()).strip());
        String[] parts = new String(decoded, StandardCharsets.UTF_8).split(":", 2);
        if (parts.length == 2) {
          return parts;
        }
      }
    } catch (IllegalArgumentException _) {
      // The exception below reports it.
    }
    throw Errors.unauthenticated(
        "the header 'authorization' must be 'Basic ' and the Base64 form of USER:PASSWORD, or 'Bearer ' and a token");
  }

  private void requirePermitted(Identity caller, String method, MethodPermission required) {
    if (caller.isTrusted()) {
      return;
    }
    boolean permitted =
        switch (required) {
          case NOTHING -> true;
          case USER -> access().users().containsKey(caller.name());
          case OBSERVE -> access().permits(caller, Permission.OBSERVE);
          case ADMIN -> access().permits(caller, Permission.ADMIN);
          case NODE -> false;
        };
    if (permitted) {
      return;
    }
    if (caller.equals(Identity.ANONYMOUS)) {
      // The node lists its authorities in the TLS handshake. A client with a certificate from
      // another authority may then send none, and looks anonymous.
      throw Errors.unauthenticated(
          "this call needs credentials: a user with its password, a token, or a certificate. If you gave a certificate, check that it has the URI ringhold://CLUSTER/user/NAME or ringhold://CLUSTER/admin, and that its authority is in the node's ca.crt");
    }
    throw required == MethodPermission.USER
        ? Errors.denied(
            "there is no user '%s' in this cluster. An administrator can create it with: kv user set"
                .formatted(caller.name()))
        : Errors.denied(
            "%s is not open to user '%s': it is %s"
                .formatted(method, caller.name(), required.meaning()));
  }

  private AccessPolicy access() {
    ServingNode node = nodes.servingOrNull();
    if (node == null) {
      throw Errors.notReady("the node does not know its users yet: " + nodes.waitingFor());
    }
    return node.view().state().access();
  }
}
