package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;

/** The connections to one TCP port of a Service's address that lead to one pod. */
public record Destination(IpAddress address, int port, IpAddress pod) {}
