/**
 * Immutable values for IP addresses, ranges, subnets, MAC addresses and network interfaces, and
 * hash functions for addresses and names. IP addresses are printed as the Kubernetes API prints
 * them (RFC 5952). Nothing in this package resolves a host name.
 */
@NullMarked
package io.herald.model.net;

import org.jspecify.annotations.NullMarked;
