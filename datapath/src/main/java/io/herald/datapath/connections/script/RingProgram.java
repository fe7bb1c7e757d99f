package io.herald.datapath.connections.script;

import static io.herald.datapath.kernel.script.BpfAssembler.Condition.ABOVE;
import static io.herald.datapath.kernel.script.BpfAssembler.Condition.AT_MOST;
import static io.herald.datapath.kernel.script.BpfAssembler.Condition.BELOW;
import static io.herald.datapath.kernel.script.BpfAssembler.Condition.EQUAL;
import static io.herald.datapath.kernel.script.BpfAssembler.Condition.HAS_ANY_BIT;
import static io.herald.datapath.kernel.script.BpfAssembler.Condition.NOT_EQUAL;
import static io.herald.datapath.kernel.script.BpfAssembler.Operation.ADD;
import static io.herald.datapath.kernel.script.BpfAssembler.Operation.AND;
import static io.herald.datapath.kernel.script.BpfAssembler.Operation.MULTIPLY;
import static io.herald.datapath.kernel.script.BpfAssembler.Operation.SUBTRACT;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.R0;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.R1;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.R2;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.R3;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.R4;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.R5;
import static io.herald.datapath.kernel.script.BpfAssembler.Register.STACK;
import static io.herald.datapath.kernel.script.BpfAssembler.Width.U16;
import static io.herald.datapath.kernel.script.BpfAssembler.Width.U32;
import static io.herald.datapath.kernel.script.BpfAssembler.Width.U64;
import static io.herald.datapath.kernel.script.BpfAssembler.Width.U8;

import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.kernel.host.ProbeSource;
import io.herald.datapath.kernel.script.BpfAssembler;
import io.herald.datapath.kernel.script.BpfAssembler.Condition;
import io.herald.datapath.kernel.script.BpfAssembler.Helper;
import io.herald.datapath.kernel.script.BpfAssembler.Register;
import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.model.net.IpFamily;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.function.ToIntFunction;

/**
 * Generates the eBPF program that passes TCP packets around a {@link Ring} where nftables cannot.
 * It sends the same packets and probes as {@link SearchRules} and {@link ProbeRules}, so both kinds
 * of nodes can be in one ring.
 *
 * <p>The program runs before the node's data plane, and keeps a table of the connections whose
 * packets it has let in. Unlike conntrack, that table can lack a connection of this node, because
 * the connection is older than the program or has been evicted. The node at which a search begins
 * therefore marks the connection, and only a node with such a mark ends a search. It then learns
 * the connection, and leaves the packet to its data plane, as if the program were not there.
 *
 * <p>Each IP family has its own copy of the code. A packet of a known connection writes nothing to
 * the stack, because the kernel adds a slow speculation barrier to such a write.
 */
public final class RingProgram {
  // The results of a tcx program.
  private static final int TCX_NEXT = -1;
  private static final int TCX_DROP = 2;

  // The offsets in struct __sk_buff, and the packet types of frames for this and for other hosts.
  private static final int SKB_LENGTH = 0;
  private static final int SKB_TYPE = 4;
  private static final int SKB_PROTOCOL = 16;
  private static final int SKB_HAS_VLAN = 20;
  private static final int SKB_INTERFACE = 40;
  private static final int SKB_DATA = 76;
  private static final int SKB_DATA_END = 80;
  private static final int PACKET_HOST = 0;
  private static final int PACKET_OTHERHOST = 3;

  private static final int ETHERNET_BYTES = 14;
  private static final int MAC_BYTES = 6;
  private static final int TCP = 6;
  private static final int FIN = 0x01;
  private static final int SYN = 0x02;
  private static final int RST = 0x04;
  private static final int ACK = 0x10;

  // The registers that keep their values across calls.
  private static final Register PACKET = Register.R6;
  private static final Register FRAME = Register.R7;
  private static final Register ADDRESS = Register.R8;
  private static final Register LEASE = Register.R9;

  /**
   * Takes the place of {@link #LEASE} once the packet is sent, which invalidates {@link #FRAME}.
   */
  private static final Register OLD_TTL = Register.R9;

  // The places on the stack.
  private static final int KEY = -80;
  private static final int ENTRY = -56;
  private static final int MACS = -40;
  private static final int NOW = -24;
  private static final int FOUND_STATE = -16;
  private static final int NEW_TTL = -8;

  // The offsets in the entry of a connection, and the states of a recent one.
  private static final int SEQUENCE = 0;
  private static final int ACKNOWLEDGED = 4;
  private static final int STATE = 8;
  private static final int OPENING = 1;
  private static final int CLOSED = 2;
  private static final int SEARCHING = 3;

  /**
   * How far each of a packet's two sequence numbers may be from those of its connection's last
   * packet. It is more than a connection has in flight, and so little that only one in a thousand
   * connections from a reused port matches the entry of its predecessor.
   */
  private static final int WINDOW = 1 << 26;

  /** The TTL at which a passed packet is dropped, because it has not found its way back. */
  private static final int LAST_TTL = 4;

  /**
   * How long the program still passes on other nodes' packets after its lease has ended. They need
   * this time to notice that it returns no probes.
   */
  private static final Duration FAREWELL = Duration.ofMinutes(1);

  // The limit on packets of no connection, which equals that of SearchRules: 2,000 packets or 3 MB
  // a second, after a burst of ten times as much.
  private static final int NANOS_PER_PACKET = 500_000;
  private static final int NANOS_PER_BYTE = 333;
  private static final Duration BURST = Duration.ofSeconds(10);
  private static final Duration FLOODED_FOR = Duration.ofSeconds(5);

  private final BpfAssembler code;
  private final ToIntFunction<BpfMapType> maps;
  private final IpFamily family;
  private final boolean ipv4;

  // The offsets in a frame. The addresses and the ports that follow them are a connection's key.
  private final int ttl;
  private final int source;
  private final int destination;
  private final int tcp;
  private final int flags;

  private RingProgram(BpfAssembler code, ToIntFunction<BpfMapType> maps, IpFamily family) {
    this.code = code;
    this.maps = maps;
    this.family = family;
    ipv4 = family == IpFamily.IPV4;
    ttl = ETHERNET_BYTES + (ipv4 ? 8 : 7);
    source = ETHERNET_BYTES + (ipv4 ? 12 : 8);
    destination = source + family.bits() / Byte.SIZE;
    tcp = destination + family.bits() / Byte.SIZE;
    flags = tcp + 13;
  }

  /**
   * Returns the program's instructions.
   *
   * @param maps returns the file descriptor of each of the {@link ProgramMaps}
   */
  public static byte[] encode(ToIntFunction<BpfMapType> maps) {
    BpfAssembler code = new BpfAssembler().set(PACKET, R1);
    for (IpFamily family : IpFamily.values()) {
      RingProgram program = new RingProgram(code, maps, family);
      program.selectTcp();
      program.findOpenConnection();
      program.findAddress();
      program.findRecentConnection();
      program.search();
      program.limitFloods();
      program.recordConnection();
      program.returnProbe();
      program.send();
      code.label("drop").set(R0, TCX_DROP).exit();
      code.label("next").set(R0, TCX_NEXT).exit();
      code.label("other family").resolveLabels();
    }
    return code.set(R0, TCX_NEXT).exit().encode();
  }

  /** Selects TCP packets without a VLAN tag, IP options, extension headers or fragmentation. */
  private void selectTcp() {
    code.load(R1, U32, PACKET, SKB_PROTOCOL)
        .jumpIf(R1, NOT_EQUAL, ProgramMaps.etherType(family), "other family")
        .load(R1, U32, PACKET, SKB_HAS_VLAN)
        .jumpIf(R1, NOT_EQUAL, 0, "next");
    // A driver may leave the headers outside the part of the packet that a program can read.
    findHeaders(AT_MOST, "headers");
    code.set(R1, PACKET).set(R2, flags + 1).call(Helper.SKB_PULL_DATA);
    findHeaders(ABOVE, "next");
    code.label("headers")
        .load(R1, U8, FRAME, ETHERNET_BYTES + (ipv4 ? 9 : 6))
        .jumpIf(R1, NOT_EQUAL, TCP, "next");
    if (ipv4) {
      int versionAndLength = 0x45;
      int fragmentBits = 0xff3f;
      code.load(R1, U8, FRAME, ETHERNET_BYTES)
          .jumpIf(R1, NOT_EQUAL, versionAndLength, "next")
          .load(R1, U16, FRAME, ETHERNET_BYTES + 6)
          .jumpIf(R1, HAS_ANY_BIT, fragmentBits, "next");
    }
    ByteBuffer prober =
        ByteBuffer.wrap(ProbeSource.of(family).toBytes()).order(ByteOrder.LITTLE_ENDIAN);
    for (int offset = 0; offset < prober.capacity(); offset += Short.BYTES) {
      code.load(R1, U16, FRAME, source + offset)
          .jumpIf(R1, NOT_EQUAL, prober.getChar(offset), "open");
    }
    code.jump("probe");
  }

  /** Points to the frame, and compares the end of its headers with that of its readable part. */
  private void findHeaders(Condition condition, String label) {
    code.load(FRAME, U32, PACKET, SKB_DATA)
        .load(R2, U32, PACKET, SKB_DATA_END)
        .set(R1, FRAME)
        .compute(R1, ADD, flags + 1)
        .jumpIf(R1, condition, R2, label);
  }

  /** Lets the packets of an established connection in. */
  private void findOpenConnection() {
    code.label("open");
    jumpIfFlag(SYN, "address");
    onConnection(Helper.MAP_LOOKUP_ELEM, ProgramMaps.open(family));
    code.jumpIf(R0, EQUAL, 0, "address");
    follow("address");
    jumpIfFlag(FIN | RST, "close");
    code.jump("next");
  }

  /** Selects packets for a layer 2 address that were sent to this node, or to its virtual MAC. */
  private void findAddress() {
    code.label("address").load(R1, ipv4 ? U32 : U64, FRAME, destination).putOnStack(KEY, R1);
    if (ipv4) {
      code.putOnStack(KEY + 8, 0);
    } else {
      code.load(R1, U64, FRAME, destination + 8).putOnStack(KEY + 8, R1);
    }
    code.load(R1, U32, PACKET, SKB_INTERFACE).putOnStack(KEY + 16, R1);
    find(ProgramMaps.ADDRESSES);
    code.jumpIf(R0, EQUAL, 0, "next")
        .set(ADDRESS, R0)
        .load(R1, U32, PACKET, SKB_TYPE)
        .jumpIf(R1, EQUAL, PACKET_HOST, "recent")
        .jumpIf(R1, NOT_EQUAL, PACKET_OTHERHOST, "next");
    for (int offset = 0; offset < MAC_BYTES; offset += Short.BYTES) {
      code.load(R1, U16, FRAME, offset)
          .load(R2, U16, ADDRESS, ProgramMaps.VIRTUAL_MAC + offset)
          .jumpIf(R1, NOT_EQUAL, R2, "next");
    }
  }

  /** Lets a SYN in, and the packets of a connection that is being opened or closed. */
  private void findRecentConnection() {
    code.label("recent")
        .load(R1, U8, FRAME, flags)
        .compute(R1, AND, SYN | ACK)
        .jumpIf(R1, NOT_EQUAL, SYN, "no SYN");
    put(ProgramMaps.recent(family), OPENING);
    code.jump("next");

    code.label("no SYN").putOnStack(FOUND_STATE, 0);
    onConnection(Helper.MAP_LOOKUP_ELEM, ProgramMaps.recent(family));
    code.jumpIf(R0, EQUAL, 0, "unknown")
        .load(R1, U32, R0, STATE)
        .putOnStack(FOUND_STATE, R1)
        .jumpIf(R1, EQUAL, CLOSED, "closed")
        .jumpIf(R1, NOT_EQUAL, OPENING, "unknown");
    requireWithin(SEQUENCE, 1, 1, "unknown");
    code.jump("learn");

    // A client that has closed its half of a connection can still download for hours.
    code.label("closed");
    follow("unknown");
    code.jump("next");
  }

  /**
   * Updates the entry at R0 with the packet's sequence numbers, or jumps to a label if they are
   * those of another connection.
   */
  private void follow(String otherwise) {
    String done = "followed, not " + otherwise;
    requireWithin(SEQUENCE, -WINDOW, 2 * WINDOW, otherwise);
    code.load(R1, U8, FRAME, flags).compute(R1, AND, ACK).jumpIf(R1, EQUAL, 0, done);
    requireWithin(ACKNOWLEDGED, -WINDOW, 2 * WINDOW, otherwise);
    code.load(R1, U64, FRAME, tcp + 4).store(R0, SEQUENCE, R1).label(done);
  }

  /**
   * Jumps to a label unless one of the packet's sequence numbers, less that in the entry at R0, is
   * within a range. The size of the range must be a power of two.
   */
  private void requireWithin(int field, int lowest, int size, String otherwise) {
    code.load(R1, U32, FRAME, tcp + 4 + field)
        .fromNetworkOrder(R1)
        .load(R2, U32, R0, field)
        .fromNetworkOrder(R2)
        .compute(R1, SUBTRACT, R2)
        .compute(R1, SUBTRACT, lowest)
        .set(R2, (1L << Integer.SIZE) - size)
        .jumpIf(R1, HAS_ANY_BIT, R2, otherwise);
  }

  /** Starts, continues or ends the search for the node that knows a packet's connection. */
  private void search() {
    code.label("unknown");
    findLease(FAREWELL);
    findPeer();
    code.load(R5, U8, FRAME, ttl)
        .jumpIf(R0, EQUAL, 0, "start")
        .jumpIf(R5, ABOVE, SearchRules.MAX_RING_START, "start")
        .jumpIf(R5, ABOVE, SearchRules.WIDE_END, "continue")
        .load(R1, U64, STACK, FOUND_STATE)
        .jumpIf(R1, EQUAL, SEARCHING, "end")
        .jumpIf(R5, AT_MOST, LAST_TTL, "drop");

    // A node that has verified no other node yet sends the packet back.
    code.label("continue").set(R1, R5);
    lowerTtl(1);
    code.load(R1, U8, ADDRESS, ProgramMaps.START_TTL).jumpIf(R1, EQUAL, 0, "back").jump("onward");

    code.label("start")
        .load(R1, U64, STACK, NOW)
        .load(R2, U64, LEASE, ProgramMaps.EXPIRES_AT)
        .jumpIf(R1, ABOVE, R2, "next")
        .load(R2, U64, ADDRESS, ProgramMaps.FLOODED_UNTIL)
        .jumpIf(R1, BELOW, R2, "next")
        .load(R2, U64, ADDRESS, ProgramMaps.SEARCH_FROM)
        .jumpIf(R1, BELOW, R2, "end")
        .load(R1, U8, ADDRESS, ProgramMaps.START_TTL)
        .jumpIf(R1, AT_MOST, R5, "limited")
        .set(R1, R5)
        .label("limited")
        .jumpIf(R1, AT_MOST, SearchRules.WIDE_END, "end");
    lowerTtl(1);
    put(ProgramMaps.recent(family), SEARCHING);

    code.label("onward").load(OLD_TTL, U8, FRAME, ttl);
    write(0, ADDRESS, ProgramMaps.NEXT_MAC, 2 * MAC_BYTES);
    code.jump("send");
  }

  /**
   * Charges a packet that no node knows to a budget. If that is used up, the address starts no
   * search for a while, and the connection is not learned, so that a flood displaces no entry.
   */
  private void limitFloods() {
    code.label("end")
        .load(R1, U32, PACKET, SKB_LENGTH)
        .compute(R1, MULTIPLY, NANOS_PER_BYTE)
        .jumpIf(R1, ABOVE, NANOS_PER_PACKET, "priced")
        .set(R1, NANOS_PER_PACKET)
        .label("priced")
        .load(R2, U64, STACK, NOW)
        .load(R3, U64, LEASE, ProgramMaps.BUDGET_FULL_AT)
        .jumpIf(R3, ABOVE, R2, "refilled")
        .set(R3, R2)
        .label("refilled")
        .compute(R3, ADD, R1)
        .set(R4, BURST.toNanos())
        .compute(R4, ADD, R2)
        .jumpIf(R3, ABOVE, R4, "flood")
        .store(LEASE, ProgramMaps.BUDGET_FULL_AT, R3)
        .jump("learn");
    code.label("flood")
        .set(R4, FLOODED_FOR.toNanos())
        .compute(R4, ADD, R2)
        .store(ADDRESS, ProgramMaps.FLOODED_UNTIL, R4)
        .jump("next");
  }

  private void recordConnection() {
    code.label("learn");
    jumpIfFlag(FIN | RST, "close");
    put(ProgramMaps.open(family), 0);
    onConnection(Helper.MAP_DELETE_ELEM, ProgramMaps.recent(family));
    code.jump("next");

    code.label("close");
    put(ProgramMaps.recent(family), CLOSED);
    onConnection(Helper.MAP_DELETE_ELEM, ProgramMaps.open(family));
    code.jump("next");
  }

  /** Sends a probe of the ring back, or records that it has made both round trips. */
  private void returnProbe() {
    code.label("probe")
        .load(R1, U32, PACKET, SKB_TYPE)
        .jumpIf(R1, NOT_EQUAL, PACKET_HOST, "next")
        .load(R5, U8, FRAME, ttl)
        .jumpIf(R5, BELOW, ProbeRules.RING_LAST_TTL, "next")
        .jumpIf(R5, HAS_ANY_BIT, ProbeRules.RING_STEP - 1, "next");
    findLease(Duration.ZERO);
    findPeer();
    code.jumpIf(R0, EQUAL, 0, "drop")
        .load(R5, U8, FRAME, ttl)
        .jumpIf(R5, ABOVE, ProbeRules.RING_LAST_TTL, "return")
        .load(R1, U64, STACK, NOW)
        .store(R0, 0, R1)
        .jump("drop");
    code.label("return").set(R1, R5);
    lowerTtl(ProbeRules.RING_STEP);
  }

  /** Sends the packet out of the interface on which it has arrived. */
  private void send() {
    code.label("back").load(OLD_TTL, U8, FRAME, ttl);
    for (int offset = 0; offset < 2 * MAC_BYTES; offset += Long.BYTES) {
      code.load(R1, U64, FRAME, offset).putOnStack(MACS + offset, R1);
    }
    write(0, STACK, MACS + MAC_BYTES, MAC_BYTES);
    write(MAC_BYTES, STACK, MACS, MAC_BYTES);
    code.label("send");
    write(ttl, STACK, NEW_TTL, 1);
    if (ipv4) {
      code.set(R1, PACKET)
          .set(R2, ETHERNET_BYTES + 10)
          .set(R3, OLD_TTL)
          .load(R4, U64, STACK, NEW_TTL)
          .set(R5, Short.BYTES)
          .call(Helper.L3_CSUM_REPLACE);
    }
    code.load(R1, U32, PACKET, SKB_INTERFACE).set(R2, 0).call(Helper.REDIRECT).exit();
  }

  /** Reads the clock, and leaves the packet alone if the lease has ended more than a time ago. */
  private void findLease(Duration tolerance) {
    code.putOnStack(KEY, 0);
    find(ProgramMaps.LEASE);
    code.jumpIf(R0, EQUAL, 0, "next")
        .set(LEASE, R0)
        .call(Helper.KTIME_GET_NS)
        .putOnStack(NOW, R0)
        .load(R1, U64, LEASE, ProgramMaps.EXPIRES_AT)
        .set(R2, tolerance.toNanos())
        .compute(R1, ADD, R2)
        .jumpIf(R0, ABOVE, R1, "next");
  }

  /** Sets R0 to the entry of the frame's sender among the peers, or to 0. */
  private void findPeer() {
    code.load(R1, U64, FRAME, MAC_BYTES).putOnStack(KEY, R1);
    code.load(R1, U32, PACKET, SKB_INTERFACE).putOnStack(KEY + 8, R1);
    find(ProgramMaps.PEERS);
  }

  /** Notes the TTL with which the packet will leave, which is R1 less some hops. */
  private void lowerTtl(int hops) {
    code.compute(R1, SUBTRACT, hops).putOnStack(NEW_TTL, R1);
  }

  /** Writes the entry of the packet's connection. */
  private void put(BpfMapType map, int state) {
    code.load(R1, U64, FRAME, tcp + 4).putOnStack(ENTRY + SEQUENCE, R1);
    code.putOnStack(ENTRY + STATE, state).pointTo(R3, ENTRY).set(R4, 0);
    onConnection(Helper.MAP_UPDATE_ELEM, map);
  }

  private void onConnection(Helper helper, BpfMapType map) {
    code.setToMap(R1, maps.applyAsInt(map)).set(R2, FRAME).compute(R2, ADD, source).call(helper);
  }

  /** Sets R0 to the value of the key on the stack, or to 0. */
  private void find(BpfMapType map) {
    code.setToMap(R1, maps.applyAsInt(map)).pointTo(R2, KEY).call(Helper.MAP_LOOKUP_ELEM);
  }

  private void jumpIfFlag(int any, String label) {
    code.load(R1, U8, FRAME, flags).jumpIf(R1, HAS_ANY_BIT, any, label);
  }

  private void write(int offset, Register base, int from, int length) {
    code.set(R1, PACKET)
        .set(R2, offset)
        .set(R3, base)
        .compute(R3, ADD, from)
        .set(R4, length)
        .set(R5, 0);
    code.call(Helper.SKB_STORE_BYTES).jumpIf(R0, NOT_EQUAL, 0, "drop");
  }
}
