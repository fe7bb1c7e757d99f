package io.herald.model.config;

import java.util.List;
import java.util.Optional;

/**
 * A configuration change that has been read but is not active yet. Services keep the addresses that
 * the active configuration allows, but a newly assigned address must also be valid after the
 * change.
 *
 * @param successor the configuration after the change, which must also allow each new address;
 *     empty if no change is pending
 * @param activatesSoon whether {@code successor} is about to become active, rather than waiting for
 *     an error to be corrected
 * @param invalidPools the newest versions of the pools that were rejected as invalid
 */
public record PendingConfiguration(
    Optional<Configuration> successor, boolean activatesSoon, List<AddressPool> invalidPools) {

  public static final PendingConfiguration NONE =
      new PendingConfiguration(Optional.empty(), false, List.of());

  public PendingConfiguration {
    invalidPools = List.copyOf(invalidPools);
  }
}
