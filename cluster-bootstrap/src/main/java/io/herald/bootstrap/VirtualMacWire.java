package io.herald.bootstrap;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.LinkSelection;
import io.herald.actors.served.VirtualMacUse;
import io.herald.announcer.wire.Wire;
import io.herald.datapath.served.MacWire;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Connects the rules for virtual MAC addresses to the wire. */
record VirtualMacWire(Wire wire) implements MacWire {
  @Override
  public Map<IpAddress, LinkSelection> announcing(Set<IpAddress> addresses) {
    Map<IpAddress, LinkSelection> announced = new HashMap<>();
    addresses.forEach(
        address ->
            wire.virtualMacs()
                .announcedOn(address)
                .ifPresent(links -> announced.put(address, links)));
    return announced;
  }

  @Override
  public void use(VirtualMacUse use) {
    wire.virtualMacs().use(use);
  }

  @Override
  public void send(String link, byte[] frame) {
    wire.sendRaw(link, mac -> frame);
  }
}
