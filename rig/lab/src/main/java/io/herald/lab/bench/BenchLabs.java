package io.herald.lab.bench;

import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.Opened;
import java.util.function.Function;

/** Starts the labs in which benchmarks run. */
public final class BenchLabs {
  private BenchLabs() {}

  /** The options for a LAN with room for thousands of pool addresses, from 10.20.100.0 on. */
  public static LabOptions wideLan(int nodes) {
    return LabOptions.defaults().withSubnets("10.20.0.0/16", "fd00:10:20::/64").withNodes(nodes);
  }

  /**
   * Starts a lab and prepares it. The lab is closed if that fails.
   *
   * @param prepare returns the object that owns the lab from then on
   */
  public static <T extends AutoCloseable> T start(LabOptions options, Function<Lab, T> prepare) {
    var opened = new Opened();
    try {
      return prepare.apply(opened.add(Lab.start(options)));
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }
}
