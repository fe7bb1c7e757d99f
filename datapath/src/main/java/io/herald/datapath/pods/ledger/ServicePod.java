package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;

/** One pod behind one Service address. A pod is identified by its IP address. */
public record ServicePod(IpAddress address, IpAddress pod) {}
