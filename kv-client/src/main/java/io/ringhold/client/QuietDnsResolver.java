package io.ringhold.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;

/// Wraps gRPC's DNS resolver, which would log a stack trace for each failed lookup. A name that is
/// not found is passed on unresolved, so that connecting to it fails instead.
final class QuietDnsResolver extends NameResolverProvider {
  private static final String SCHEME = "ringhold";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new QuietDnsResolver());
  }

  private QuietDnsResolver() {}

  static String target(String address) {
    return SCHEME + ":///" + address.replace("[", "%5B").replace("]", "%5D");
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    var dns = URI.create("dns://" + target.getRawPath());
    var lookup = NameResolverRegistry.getDefaultRegistry().asFactory().newNameResolver(dns, args);
    return new Lookup(lookup, target.getPath().substring(1));
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 5; // as gRPC's own
  }

  private static final class Lookup extends NameResolver {
    private final NameResolver dns;
    private final ResolutionResult asItIs;

    Lookup(NameResolver dns, String address) {
      this.dns = dns;
      int colon = address.lastIndexOf(':');
      var unresolved =
          InetSocketAddress.createUnresolved(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
      this.asItIs =
          ResolutionResult.newBuilder()
              .setAddressesOrError(
                  StatusOr.fromValue(List.of(new EquivalentAddressGroup(unresolved))))
              .build();
    }

    @Override
    public void start(Listener2 listener) {
      dns.start(
          new Listener2() {
            @Override
            public void onResult(ResolutionResult found) {
              listener.onResult(orAsItIs(found));
            }

            @Override
            public Status onResult2(ResolutionResult found) {
              return listener.onResult2(orAsItIs(found));
            }

            @Override
            public void onError(Status notFound) {
              listener.onResult(asItIs);
            }
          });
    }

    private ResolutionResult orAsItIs(ResolutionResult found) {
      return found.getAddressesOrError().hasValue() ? found : asItIs;
    }

    @Override
    public String getServiceAuthority() {
      return dns.getServiceAuthority();
    }

    @Override
    public void refresh() {
      dns.refresh();
    }

    @Override
    public void shutdown() {
      dns.shutdown();
    }
  }
}
