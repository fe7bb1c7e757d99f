package io.herald.model.report;

import io.herald.model.net.IpAddress;
import java.util.Optional;

/**
 * A speaker's finding in the forwarding check that a Service's port has never answered its probes
 * through the owner of the address, although that node forwards its other probes. Unlike a {@link
 * SilentPath}, this finding has no influence on which node announces an address.
 *
 * @param node the owner of the address
 * @param link the interface of that node to which the probes are sent
 * @param reference a third node through which the same probes are answered
 */
public record UnansweredPort(
    String node, String link, IpAddress address, int port, Optional<String> reference) {}
