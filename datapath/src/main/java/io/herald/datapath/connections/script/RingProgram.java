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
import static io.herald.datapath.kernel.script.BpfAssembler.Operation.SHIFT_LEFT;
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
import io.herald.datapath.kernel.script.BpfAssembler.Helper;
import io.herald.datapath.kernel.script.BpfAssembler.Register;
import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.model.net.IpFamily;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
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
  private static final Register TTL = Register.R7;
  private static final Register ADDRESS = Register.R8;
  private static final Register LEASE = Register.R9;

  // The places on the stack. The headers are laid out as in an IPv6 packet, so that the addresses
  // and the ports form the key of a connection.
  private static final int IPV6_HEADER = -96;
  private static final int SOURCE = IPV6_HEADER + 8;
  private static final int DESTINATION = SOURCE + 16;
  private static final int TCP_HEADER = DESTINATION + 16;
  private static final int IPV4_HEADER = TCP_HEADER - 20;
  private static final int FLAGS = TCP_HEADER + 13;
  private static final int HEADERS_END = TCP_HEADER + 16;
  private static final int KEY = -120;
  private static final int ENTRY = -136;
  private static final int MACS = -152;
  private static final int NOW = -24;
  private static final int FOUND_STATE = -16;
  private static final int NEW_TTL = -8;

  // The offsets in the entry of a connection, and the states of one in ProgramMaps.RECENT.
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

  private final BpfAssembler code = new BpfAssembler();
  private final ToIntFunction<BpfMapType> maps;

  private RingProgram(ToIntFunction<BpfMapType> maps) {
    this.maps = maps;
  }

  /**
   * Returns the program's instructions.
   *
   * @param maps returns the file descriptor of each of the {@link ProgramMaps}
   */
  public static byte[] encode(ToIntFunction<BpfMapType> maps) {
    RingProgram program = new RingProgram(maps);
    program.readHeaders();
    program.findAddress();
    program.findConnection();
    program.search();
    program.limitFloods();
    program.recordConnection();
    program.returnProbe();
    program.send();
    program.code.label("drop").set(R0, TCX_DROP).exit();
    program.code.label("next").set(R0, TCX_NEXT).exit();
    return program.code.encode();
  }

  /** Selects TCP packets without a VLAN tag, IP options, extension headers or fragmentation. */
  private void readHeaders() {
    code.set(PACKET, R1)
        .load(R1, U32, PACKET, SKB_HAS_VLAN)
        .jumpIf(R1, NOT_EQUAL, 0, "next")
        .load(R1, U32, PACKET, SKB_PROTOCOL)
        .jumpIf(R1, EQUAL, ProgramMaps.IPV6, "ipv6")
        .jumpIf(R1, NOT_EQUAL, ProgramMaps.IPV4, "next");
    read(ETHERNET_BYTES, IPV4_HEADER, HEADERS_END - IPV4_HEADER);
    int versionAndLength = 0x45;
    int fragmentBits = 0xff3f;
    code.load(R1, U8, STACK, IPV4_HEADER)
        .jumpIf(R1, NOT_EQUAL, versionAndLength, "next")
        .load(R1, U16, STACK, IPV4_HEADER + 6)
        .jumpIf(R1, HAS_ANY_BIT, fragmentBits, "next")
        .load(TTL, U8, STACK, IPV4_HEADER + 8)
        .load(R1, U8, STACK, IPV4_HEADER + 9)
        .jumpIf(R1, NOT_EQUAL, TCP, "next")
        .load(R1, U32, STACK, IPV4_HEADER + 12)
        .load(R2, U32, STACK, IPV4_HEADER + 16)
        .putOnStack(SOURCE, R1)
        .putOnStack(SOURCE + 8, 0)
        .putOnStack(DESTINATION, R2)
        .putOnStack(DESTINATION + 8, 0);
    selectProbe(IpFamily.IPV4);

    code.label("ipv6");
    read(ETHERNET_BYTES, IPV6_HEADER, HEADERS_END - IPV6_HEADER);
    code.load(R1, U8, STACK, IPV6_HEADER + 6)
        .jumpIf(R1, NOT_EQUAL, TCP, "next")
        .load(TTL, U8, STACK, IPV6_HEADER + 7);
    selectProbe(IpFamily.IPV6);
  }

  private void selectProbe(IpFamily family) {
    ByteBuffer prober =
        ByteBuffer.wrap(Arrays.copyOf(ProbeSource.of(family).toBytes(), 16))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (int offset = 0; offset < prober.capacity(); offset += Long.BYTES) {
      code.load(R1, U64, STACK, SOURCE + offset)
          .set(R2, prober.getLong(offset))
          .jumpIf(R1, NOT_EQUAL, R2, "address");
    }
    code.jump("probe");
  }

  /** Selects packets for a layer 2 address that were sent to this node, or to its virtual MAC. */
  private void findAddress() {
    code.label("address");
    code.load(R1, U64, STACK, DESTINATION).putOnStack(KEY, R1);
    code.load(R1, U64, STACK, DESTINATION + 8).putOnStack(KEY + 8, R1);
    code.load(R1, U32, PACKET, SKB_INTERFACE).putOnStack(KEY + 16, R1);
    onMap(Helper.MAP_LOOKUP_ELEM, ProgramMaps.ADDRESSES, KEY);
    code.jumpIf(R0, EQUAL, 0, "next")
        .set(ADDRESS, R0)
        .load(R1, U32, PACKET, SKB_TYPE)
        .jumpIf(R1, EQUAL, PACKET_HOST, "connection")
        .jumpIf(R1, NOT_EQUAL, PACKET_OTHERHOST, "next");
    read(0, MACS, MAC_BYTES);
    for (int offset = 0; offset < MAC_BYTES; offset += Short.BYTES) {
      code.load(R1, U16, STACK, MACS + offset)
          .load(R2, U16, ADDRESS, ProgramMaps.VIRTUAL_MAC + offset)
          .jumpIf(R1, NOT_EQUAL, R2, "next");
    }
  }

  /** Lets a SYN and the packets of known connections in. The others go on to {@link #search}. */
  private void findConnection() {
    code.label("connection")
        .load(R1, U32, STACK, TCP_HEADER + 4)
        .fromNetworkOrder(R1)
        .load(R2, U32, STACK, TCP_HEADER + 8)
        .fromNetworkOrder(R2)
        .compute(R2, SHIFT_LEFT, Integer.SIZE)
        .compute(R2, ADD, R1)
        .putOnStack(ENTRY, R2)
        .load(R3, U8, STACK, FLAGS)
        .compute(R3, AND, SYN | ACK)
        .jumpIf(R3, NOT_EQUAL, SYN, "open")
        .compute(R1, ADD, 1)
        .putOnStack(ENTRY, R1);
    put(ProgramMaps.RECENT, OPENING);
    code.jump("next");

    code.label("open");
    onMap(Helper.MAP_LOOKUP_ELEM, ProgramMaps.OPEN, SOURCE);
    code.jumpIf(R0, EQUAL, 0, "recent");
    follow("recent");
    code.load(R1, U8, STACK, FLAGS).jumpIf(R1, HAS_ANY_BIT, FIN | RST, "close").jump("next");

    code.label("recent").putOnStack(FOUND_STATE, 0);
    onMap(Helper.MAP_LOOKUP_ELEM, ProgramMaps.RECENT, SOURCE);
    code.jumpIf(R0, EQUAL, 0, "unknown")
        .load(R1, U32, R0, STATE)
        .putOnStack(FOUND_STATE, R1)
        .jumpIf(R1, EQUAL, CLOSED, "closed")
        .jumpIf(R1, NOT_EQUAL, OPENING, "unknown")
        .load(R1, U32, R0, SEQUENCE)
        .load(R2, U32, STACK, ENTRY + SEQUENCE)
        .jumpIf(R1, EQUAL, R2, "learn")
        .jump("unknown");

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
    requireNear(SEQUENCE, otherwise);
    code.load(R1, U8, STACK, FLAGS).compute(R1, AND, ACK).jumpIf(R1, EQUAL, 0, done);
    requireNear(ACKNOWLEDGED, otherwise);
    code.load(R1, U64, STACK, ENTRY).store(R0, SEQUENCE, R1).label(done);
  }

  private void requireNear(int field, String otherwise) {
    code.load(R1, U32, STACK, ENTRY + field)
        .load(R2, U32, R0, field)
        .compute(R1, SUBTRACT, R2)
        .compute(R1, ADD, WINDOW)
        .set(R2, (1L << Integer.SIZE) - 2L * WINDOW)
        .jumpIf(R1, HAS_ANY_BIT, R2, otherwise);
  }

  /** Starts, continues or ends the search for the node that knows a packet's connection. */
  private void search() {
    code.label("unknown");
    findLease(FAREWELL);
    findPeer();
    code.jumpIf(R0, EQUAL, 0, "start")
        .jumpIf(TTL, ABOVE, SearchRules.MAX_RING_START, "start")
        .jumpIf(TTL, ABOVE, SearchRules.WIDE_END, "continue")
        .load(R1, U64, STACK, FOUND_STATE)
        .jumpIf(R1, EQUAL, SEARCHING, "end")
        .jumpIf(TTL, AT_MOST, LAST_TTL, "drop");

    // A node that has verified no other node yet sends the packet back.
    code.label("continue").set(R1, TTL);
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
        .jumpIf(R1, AT_MOST, TTL, "limited")
        .set(R1, TTL)
        .label("limited")
        .jumpIf(R1, AT_MOST, SearchRules.WIDE_END, "end");
    lowerTtl(1);
    put(ProgramMaps.RECENT, SEARCHING);

    code.label("onward");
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
    code.label("learn").load(R1, U8, STACK, FLAGS).jumpIf(R1, HAS_ANY_BIT, FIN | RST, "close");
    put(ProgramMaps.OPEN, 0);
    onMap(Helper.MAP_DELETE_ELEM, ProgramMaps.RECENT, SOURCE);
    code.jump("next");

    code.label("close");
    put(ProgramMaps.RECENT, CLOSED);
    onMap(Helper.MAP_DELETE_ELEM, ProgramMaps.OPEN, SOURCE);
    code.jump("next");
  }

  /** Sends a probe of the ring back, or records that it has made both round trips. */
  private void returnProbe() {
    code.label("probe")
        .load(R1, U32, PACKET, SKB_TYPE)
        .jumpIf(R1, NOT_EQUAL, PACKET_HOST, "next")
        .jumpIf(TTL, BELOW, ProbeRules.RING_LAST_TTL, "next")
        .jumpIf(TTL, HAS_ANY_BIT, ProbeRules.RING_STEP - 1, "next");
    findLease(Duration.ZERO);
    findPeer();
    code.jumpIf(R0, EQUAL, 0, "drop")
        .jumpIf(TTL, ABOVE, ProbeRules.RING_LAST_TTL, "return")
        .load(R1, U64, STACK, NOW)
        .store(R0, 0, R1)
        .jump("drop");
    code.label("return").set(R1, TTL);
    lowerTtl(ProbeRules.RING_STEP);
  }

  /** Sends the packet out of the interface on which it has arrived. */
  private void send() {
    code.label("back");
    read(0, MACS, 2 * MAC_BYTES);
    write(0, STACK, MACS + MAC_BYTES, MAC_BYTES);
    write(MAC_BYTES, STACK, MACS, MAC_BYTES);
    code.label("send");
    code.load(R1, U32, PACKET, SKB_PROTOCOL).jumpIf(R1, EQUAL, ProgramMaps.IPV4, "checksum");
    write(ETHERNET_BYTES + 7, STACK, NEW_TTL, 1);
    code.jump("redirect").label("checksum");
    write(ETHERNET_BYTES + 8, STACK, NEW_TTL, 1);
    code.set(R1, PACKET)
        .set(R2, ETHERNET_BYTES + 10)
        .set(R3, TTL)
        .load(R4, U64, STACK, NEW_TTL)
        .set(R5, Short.BYTES)
        .call(Helper.L3_CSUM_REPLACE);
    code.label("redirect")
        .load(R1, U32, PACKET, SKB_INTERFACE)
        .set(R2, 0)
        .call(Helper.REDIRECT)
        .exit();
  }

  /** Reads the clock, and leaves the packet alone if the lease has ended more than a time ago. */
  private void findLease(Duration tolerance) {
    code.putOnStack(KEY, 0);
    onMap(Helper.MAP_LOOKUP_ELEM, ProgramMaps.LEASE, KEY);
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
    read(MAC_BYTES, KEY, ETHERNET_BYTES - MAC_BYTES);
    code.load(R1, U32, PACKET, SKB_INTERFACE).putOnStack(KEY + 8, R1);
    onMap(Helper.MAP_LOOKUP_ELEM, ProgramMaps.PEERS, KEY);
  }

  /** Notes the TTL with which the packet will leave, which is R1 less some hops. */
  private void lowerTtl(int hops) {
    code.compute(R1, SUBTRACT, hops).putOnStack(NEW_TTL, R1);
  }

  /** Writes the entry of the packet's connection. */
  private void put(BpfMapType map, int state) {
    code.putOnStack(ENTRY + STATE, state).pointTo(R3, ENTRY).set(R4, 0);
    onMap(Helper.MAP_UPDATE_ELEM, map, SOURCE);
  }

  private void onMap(Helper helper, BpfMapType map, int key) {
    code.setToMap(R1, maps.applyAsInt(map)).pointTo(R2, key).call(helper);
  }

  /** Copies bytes of the frame to the stack, and leaves a frame alone that is too short. */
  private void read(int offset, int to, int length) {
    // Without the capability PERFMON, some verifiers do not count a helper's write as initializing.
    for (int slot = to & -Long.BYTES; slot < to + length; slot += Long.BYTES) {
      code.putOnStack(slot, 0);
    }
    code.set(R1, PACKET).set(R2, offset).pointTo(R3, to).set(R4, length);
    code.call(Helper.SKB_LOAD_BYTES).jumpIf(R0, NOT_EQUAL, 0, "next");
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
