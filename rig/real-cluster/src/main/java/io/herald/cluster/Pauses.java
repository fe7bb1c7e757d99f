package io.herald.cluster;

import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.List;

/** Stops single programs of a machine with SIGSTOP, and lets them continue after a while. */
public record Pauses(Machine machine) {
  public void ofSpeaker(Duration length) {
    pause(List.of(machine.speaker()), length);
  }

  public void ofProgram(String program, Duration length) {
    pause(machine.processesOf(program).toList(), length);
  }

  private void pause(List<ProcessHandle> processes, Duration length) {
    var namespace = machine.node().namespace();
    processes.forEach(namespace::pause);
    try {
      Sleep.during(length);
    } finally {
      processes.forEach(namespace::resume);
    }
  }
}
