package io.herald.datapath.kernel.script;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Encodes eBPF instructions (RFC 9669) for a little-endian machine, and resolves the labels of
 * jumps. It has only the instructions that Herald uses. Not thread-safe.
 */
public final class BpfAssembler {
  /**
   * A register. A call takes its arguments from R1 to R5, overwrites these, and returns its result
   * in R0. {@code STACK} points to the end of the stack.
   */
  @SuppressWarnings("EnumOrdinal") // The order is that of the instruction set.
  public enum Register {
    R0,
    R1,
    R2,
    R3,
    R4,
    R5,
    R6,
    R7,
    R8,
    R9,
    STACK;

    private int number() {
      return ordinal();
    }
  }

  /** The width of a memory access. */
  public enum Width {
    U8(0x10),
    U16(0x08),
    U32(0x00),
    U64(0x18);

    private final int code;

    Width(int code) {
      this.code = code;
    }
  }

  /** An operation on 64 bits, whose result replaces its first operand. */
  public enum Operation {
    ADD(0x07),
    SUBTRACT(0x17),
    MULTIPLY(0x27),
    AND(0x57),
    SET(0xb7);

    private final int code;

    Operation(int code) {
      this.code = code;
    }
  }

  /** The condition of a jump. It compares unsigned numbers of 64 bits. */
  public enum Condition {
    EQUAL(0x15),
    NOT_EQUAL(0x55),
    ABOVE(0x25),
    AT_MOST(0xb5),
    BELOW(0xa5),
    HAS_ANY_BIT(0x45);

    private final int code;

    Condition(int code) {
      this.code = code;
    }
  }

  /** A function of the kernel that a program may call; see bpf-helpers(7). */
  public enum Helper {
    MAP_LOOKUP_ELEM(1),
    MAP_UPDATE_ELEM(2),
    MAP_DELETE_ELEM(3),
    KTIME_GET_NS(5),
    SKB_STORE_BYTES(9),
    L3_CSUM_REPLACE(10),
    REDIRECT(23),
    SKB_PULL_DATA(39);

    private final int number;

    Helper(int number) {
      this.number = number;
    }
  }

  private static final int FROM_REGISTER = 0x08;
  private static final int LOAD_WIDE = 0x18;
  private static final int LOAD = 0x61;
  private static final int STORE_CONSTANT = 0x62;
  private static final int STORE = 0x63;
  private static final int TO_BIG_ENDIAN = 0xdc;
  private static final int JUMP = 0x05;
  private static final int CALL = 0x85;
  private static final int EXIT = 0x95;

  private record Instruction(
      int code, Register target, Register source, int offset, int constant) {}

  private final List<Instruction> instructions = new ArrayList<>();
  private final Map<String, Integer> labels = new HashMap<>();

  /** The label to which each jump leads, by the jump's position. */
  private final Map<Integer, String> jumps = new HashMap<>();

  /** Gives a name to the next instruction. */
  public BpfAssembler label(String name) {
    labels.put(name, instructions.size());
    return this;
  }

  public BpfAssembler compute(Register target, Operation operation, int constant) {
    return add(operation.code, target, Register.R0, 0, constant);
  }

  public BpfAssembler compute(Register target, Operation operation, Register source) {
    return add(operation.code | FROM_REGISTER, target, source, 0, 0);
  }

  public BpfAssembler set(Register target, Register source) {
    return compute(target, Operation.SET, source);
  }

  public BpfAssembler set(Register target, long constant) {
    return constant == (int) constant
        ? compute(target, Operation.SET, (int) constant)
        : wide(target, Register.R0, constant);
  }

  /** Sets a register to the map with this file descriptor, as the argument of a helper. */
  public BpfAssembler setToMap(Register target, int fd) {
    // The source register 1 tells the kernel that the constant is a map's file descriptor.
    return wide(target, Register.R1, fd);
  }

  /** Sets a register to the address of a place on the stack. */
  public BpfAssembler pointTo(Register target, int offset) {
    return set(target, Register.STACK).compute(target, Operation.ADD, offset);
  }

  /** Converts the lower 32 bits of a register from network byte order. */
  public BpfAssembler fromNetworkOrder(Register target) {
    return add(TO_BIG_ENDIAN, target, Register.R0, 0, Integer.SIZE);
  }

  public BpfAssembler load(Register target, Width width, Register base, int offset) {
    return add(LOAD | width.code, target, base, offset, 0);
  }

  /**
   * Stores 64 bits. There is no narrower store, because the verifier of some kernels refuses one on
   * the stack unless the process has the capability PERFMON.
   */
  public BpfAssembler store(Register base, int offset, Register source) {
    return add(STORE | Width.U64.code, base, source, offset, 0);
  }

  public BpfAssembler putOnStack(int offset, Register source) {
    return store(Register.STACK, offset, source);
  }

  public BpfAssembler putOnStack(int offset, int constant) {
    return add(STORE_CONSTANT | Width.U64.code, Register.STACK, Register.R0, offset, constant);
  }

  public BpfAssembler jump(String label) {
    jumps.put(instructions.size(), label);
    return add(JUMP, Register.R0, Register.R0, 0, 0);
  }

  public BpfAssembler jumpIf(Register left, Condition condition, int right, String label) {
    jumps.put(instructions.size(), label);
    return add(condition.code, left, Register.R0, 0, right);
  }

  public BpfAssembler jumpIf(Register left, Condition condition, Register right, String label) {
    jumps.put(instructions.size(), label);
    return add(condition.code | FROM_REGISTER, left, right, 0, 0);
  }

  public BpfAssembler call(Helper helper) {
    return add(CALL, Register.R0, Register.R0, 0, helper.number);
  }

  /** Ends the program with the result in R0. */
  public BpfAssembler exit() {
    return add(EXIT, Register.R0, Register.R0, 0, 0);
  }

  /**
   * Points all jumps so far to their labels. The code that follows can use the same names again.
   */
  public void resolveLabels() {
    jumps.forEach(
        (position, label) -> {
          int offset = Objects.requireNonNull(labels.get(label), label) - position - 1;
          Instruction jump = instructions.get(position);
          instructions.set(
              position,
              new Instruction(jump.code(), jump.target(), jump.source(), offset, jump.constant()));
        });
    jumps.clear();
    labels.clear();
  }

  /** Returns the program in the form that the kernel loads. */
  public byte[] encode() {
    resolveLabels();
    ByteBuffer out =
        ByteBuffer.allocate(Long.BYTES * instructions.size()).order(ByteOrder.LITTLE_ENDIAN);
    for (Instruction next : instructions) {
      out.put((byte) next.code())
          .put((byte) (next.source().number() << 4 | next.target().number()))
          .putShort((short) next.offset())
          .putInt(next.constant());
    }
    return out.array();
  }

  private BpfAssembler wide(Register target, Register kind, long constant) {
    return add(LOAD_WIDE, target, kind, 0, (int) constant)
        .add(0, Register.R0, Register.R0, 0, (int) (constant >>> Integer.SIZE));
  }

  private BpfAssembler add(int code, Register target, Register source, int offset, int constant) {
    instructions.add(new Instruction(code, target, source, offset, constant));
    return this;
  }
}
