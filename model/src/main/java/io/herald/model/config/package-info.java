/**
 * The operator's configuration as plain values: pools, advertisements and BGP peers. They come from
 * the custom resources of the group {@code metallb.io}, or from a ConfigMap in the format of
 * MetalLB 0.9. The package also has the problems found in a configuration, and the DHCP leases and
 * IPv6 prefixes that pools obtain from the LAN.
 */
@NullMarked
package io.herald.model.config;

import org.jspecify.annotations.NullMarked;
