package io.herald.model.noderules;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import java.util.Map;
import java.util.Set;

/** What virtual MAC addresses need from the speaker's ARP and NDP responder. */
public interface MacWire {
  /** Those of the addresses that this node announces now, each with its interfaces. */
  Map<IpAddress, LinkSelection> announcing(Set<IpAddress> addresses);

  /** Changes which MAC addresses clients are told. */
  void use(VirtualMacUse use);

  void send(String link, byte[] frame);
}
