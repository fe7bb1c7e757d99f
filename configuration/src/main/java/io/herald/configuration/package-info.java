/**
 * Turns the v0.9 ConfigMap or the custom resources of group {@code metallb.io} into a validated
 * {@link io.herald.model.config.Configuration}. Everything is pure except {@link
 * io.herald.configuration.ActiveConfiguration}, which keeps the last valid one.
 *
 * <p><b>Errors</b> are what MetalLB rejects: an invalid object, overlapping pools, a peer's missing
 * BFD profile, an unknown community, and conflicting BGP advertisements. <b>Warnings</b> do not
 * block the configuration: a missing pool or peer in an advertisement, a pool that is not
 * announced, and {@code disableMP}. The test resources {@code bad-objects.yaml} and {@code
 * bad-config-maps.yaml} have an example for every rule.
 *
 * <ul>
 *   <li><b>Partial validity</b>: BGP changes are ignored while the pools are invalid. An announced
 *       pool is kept while the advertisements are invalid. A new source must be fully valid.
 *   <li><b>Two BGP peers</b> with the same neighbor, port, VRF, AS number and router ID on one node
 *       are an error. MetalLB's FRR mode also requires one AS number and router ID per node, but
 *       its native mode does not, and such a configuration must work unchanged.
 *   <li><b>Several YAML documents</b> in the ConfigMap: the first is used, as with MetalLB, and the
 *       others cause a warning.
 *   <li><b>Addresses that no host can have</b> ({@code SpecialAddresses}) are left out of pools. An
 *       entry with only such addresses is rejected without invalidating its pool. A range that
 *       includes some, such as {@code 0.0.0.0/0}, causes a warning.
 *   <li><b>No pool and no ConfigMap</b>: if there never was a configuration, no Service is changed,
 *       because Herald may be installed before its pools. If the last pool was deleted, Services
 *       lose their addresses, even if the Lease had no holder at the time. For this, the holder
 *       records its source in the Lease annotation {@code herald.io/configuration-source}. If the
 *       next holder finds {@code custom-resources} there but no pool, it applies an empty
 *       configuration after 5 s.
 * </ul>
 */
@NullMarked
package io.herald.configuration;

import org.jspecify.annotations.NullMarked;
