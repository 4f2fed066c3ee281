package io.ringhold.operator;

import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.ringhold.operator.objects.ResourceNames;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/// Configures the Lease that elects the active operator. If two act at once, each write names the
/// epoch or resource version that it was planned on, so only one of two conflicting ones succeeds.
final class LeaderElection {
  /// Puts the Lease into the operator's namespace, unless `kv-operator.lease-namespace` is set.
  @Produces
  @Singleton
  LeaderElectionConfiguration lease(
      @ConfigProperty(name = "kv-operator.lease-namespace") Optional<String> namespace) {
    return namespace
        .map(given -> new LeaderElectionConfiguration(ResourceNames.OPERATOR, given))
        .orElseGet(() -> new LeaderElectionConfiguration(ResourceNames.OPERATOR));
  }
}
