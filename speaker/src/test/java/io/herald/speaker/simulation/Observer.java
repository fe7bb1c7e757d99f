package io.herald.speaker.simulation;

import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.Map;
import java.util.Set;

/** Follows what happens to the machines and their speakers. See {@link World#observe}. */
public interface Observer {
  /** The machine has power again, and a new kernel. The first boot is not reported. */
  default void booted(Machine machine) {}

  /** The machine has lost power. If its speaker ran, {@link #processStopped} came first. */
  default void poweredOff(Machine machine) {}

  /** A fault has begun or ended; {@link Machine#has} tells which. */
  default void faultChanged(Machine machine, FaultPeriod.Kind kind) {}

  /** A speaker's process has started. Its first actor system follows at once. */
  default void processStarted(Machine machine) {}

  default void processStopped(Machine machine) {}

  /** An actor system has started, in a new process or in place of another one. */
  default void speakerStarted(Speaker speaker) {}

  default void planChanged(Speaker speaker, Plan plan) {}

  default void reportsChanged(Speaker speaker, Map<String, SpeakerReport> reports) {}

  default void viewChanged(Speaker speaker, NodeView view) {}

  /** The nodes that this or another speaker has declared dead have changed. */
  default void declaredDeadChanged(Speaker speaker, Set<String> nodes) {}
}
