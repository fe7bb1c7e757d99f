package io.herald.model.config;

import java.util.List;
import java.util.Optional;

/**
 * Configuration that was read but is not active yet. Services keep the addresses that the active
 * configuration allows, but a newly assigned address must also survive the pending change.
 *
 * @param successor the configuration that must also allow a new address; empty if there is none
 * @param activatesSoon whether {@code successor} is about to become active, rather than waiting for
 *     an error to be corrected
 */
public record PendingConfiguration(
    Optional<Configuration> successor, boolean activatesSoon, List<AddressPool> rejectedPools) {

  public static final PendingConfiguration NONE =
      new PendingConfiguration(Optional.empty(), false, List.of());

  public PendingConfiguration {
    rejectedPools = List.copyOf(rejectedPools);
  }
}
