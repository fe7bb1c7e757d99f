package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** The part of the kernel that runs the rings: the nftables rules, or else the eBPF program. */
public interface RingKernel {
  RuleLayout layout();

  /** Returns the MAC addresses of the nodes that have returned a probe within the given time. */
  Set<MacAddress> returned(Device device, IpFamily family, Duration within) throws IOException;
}
