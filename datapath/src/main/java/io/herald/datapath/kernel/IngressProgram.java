package io.herald.datapath.kernel;

import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A loaded eBPF program for the tcx ingress hook. Each attachment is a link that is pinned to a
 * file. The program thus stays attached after this process has ended, until the file is deleted.
 */
public final class IngressProgram implements AutoCloseable {
  private static final int PROG_LOAD = 5;
  private static final int GET_INFO = 15;
  private static final int PROG_QUERY = 16;
  private static final int LINK_CREATE = 28;
  private static final int LINK_UPDATE = 29;
  private static final int LINK_DETACH = 34;
  private static final int SCHED_CLS = 3;
  private static final int TCX_INGRESS = 46;
  private static final int BEFORE_ALL = 8;
  private static final int MAX_PROGRAMS = 64;
  private static final int LOOPBACK = 1;
  private static final int RTM_GETLINK = 18;
  private static final int LINK_HEADER = 16;
  private static final int IFLA_XDP = 43;
  private static final int IFLA_XDP_ATTACHED = 2;

  private final int fd;
  private final int id;

  private IngressProgram(int fd, int id) {
    this.fd = fd;
    this.id = id;
  }

  /**
   * Returns what this process lacks to attach programs and to pin them in a folder, such as "Linux
   * 6.6", or an empty string.
   */
  public static String lacking(Path fileSystem) throws IOException {
    if (!Files.isDirectory(fileSystem) || !Files.getFileStore(fileSystem).type().equals("bpf")) {
      return "the capability BPF and the node's BPF file system at " + fileSystem;
    }
    try {
      firstProgram(LOOPBACK);
      return "";
    } catch (Bpf.Refusal e) {
      return switch (e.errno) {
        case Bpf.EPERM -> "the capability BPF";
        case Bpf.EINVAL -> "Linux 6.6";
        default -> throw e;
      };
    }
  }

  /** Has the kernel verify and load a program. */
  public static IngressProgram load(String name, byte[] instructions) throws IOException {
    // The program calls no helper that is reserved for the GPL, so it names no licence.
    byte[] licence = Bpf.text("");
    try (Bpf load = new Bpf(instructions.length + licence.length);
        Bpf info = new Bpf(Long.BYTES)) {
      int fd =
          load.number(0, SCHED_CLS)
              .number(4, instructions.length / Long.BYTES)
              .buffer(8, instructions)
              .buffer(16, licence)
              .name(48, name)
              .run(PROG_LOAD);
      info.number(0, fd).number(4, Long.BYTES).buffer(8, new byte[Long.BYTES]).run(GET_INFO);
      return new IngressProgram(fd, info.result(8).getInt(4));
    }
  }

  /** Returns whether an interface has an XDP program, which sees each packet before tcx does. */
  public static boolean hasXdp(int interfaceIndex) throws IOException {
    AtomicBoolean attached = new AtomicBoolean();
    try (Netlink kernel = new Netlink(Netlink.ROUTE)) {
      kernel.request(
          RTM_GETLINK,
          Netlink.ACKNOWLEDGE,
          Netlink.buffer(LINK_HEADER).putInt(4, interfaceIndex).position(LINK_HEADER),
          reply -> {
            ByteBuffer mode =
                Netlink.attribute(reply.position(LINK_HEADER), IFLA_XDP, IFLA_XDP_ATTACHED);
            attached.set(mode.hasRemaining() && mode.get() != 0);
          });
    }
    return attached.get();
  }

  /**
   * Makes this program the first of an interface. If the previous speaker's program is the first,
   * it is replaced atomically.
   */
  public void attachInFront(int interfaceIndex, Path link) throws IOException {
    if (firstProgram(interfaceIndex) == id) {
      return;
    }
    if (Files.exists(link) && replace(link) && firstProgram(interfaceIndex) == id) {
      return;
    }
    detach(link);
    try (Bpf call = new Bpf(0)) {
      int created =
          call.number(0, fd)
              .number(4, interfaceIndex)
              .number(8, TCX_INGRESS)
              .number(12, BEFORE_ALL)
              .run(LINK_CREATE);
      try {
        Bpf.pin(created, link);
      } finally {
        Libc.close(created);
      }
    }
  }

  /** Removes a program from its interface, if the file of its link exists. */
  public static void detach(Path link) throws IOException {
    if (Files.exists(link)) {
      // Deleting the file would detach the program too, but only some time later.
      onLink(link, LINK_DETACH, 0);
      Files.delete(link);
    }
  }

  /** Puts this program into a link. Returns false if the link's interface has been removed. */
  private boolean replace(Path link) {
    try {
      onLink(link, LINK_UPDATE, fd);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void onLink(Path link, int command, int program) throws IOException {
    int opened = Bpf.open(link);
    try (Bpf call = new Bpf(0)) {
      call.number(0, opened).number(4, program).run(command);
    } finally {
      Libc.close(opened);
    }
  }

  /** Returns the ID of the program that runs first on an interface, or 0 if there is none. */
  private static int firstProgram(int interfaceIndex) throws Bpf.Refusal {
    byte[] ids = new byte[MAX_PROGRAMS * Integer.BYTES];
    try (Bpf call = new Bpf(ids.length)) {
      call.number(0, interfaceIndex)
          .number(4, TCX_INGRESS)
          .buffer(16, ids)
          .number(24, MAX_PROGRAMS)
          .run(PROG_QUERY);
      return call.result(16).getInt(0);
    }
  }

  @Override
  public void close() {
    Libc.close(fd);
  }
}
