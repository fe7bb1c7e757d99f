/**
 * Addresses as values: IPv4 and IPv6 addresses, ranges, subnets and hardware addresses. They are
 * immutable, ordered and printed as the Kubernetes API prints them (RFC 5952). Nothing here
 * resolves a name.
 */
@NullMarked
package io.herald.model.net;

import org.jspecify.annotations.NullMarked;
