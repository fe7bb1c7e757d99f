package io.herald.lab.invariants;

import io.herald.lab.Lab;
import io.herald.lab.Opened;
import io.herald.lab.fault.Rig;
import io.herald.lab.fault.RigObserver;
import java.util.Optional;

/** Reports the violations of the {@link Invariants} in a lab. */
public final class LabObserver implements RigObserver {
  @Override
  public Optional<AutoCloseable> observe(Rig rig) {
    if (!(rig instanceof Lab lab)) {
      return Optional.empty();
    }
    var owners = new AddressOwners();
    var errors = new LoggedErrors();
    lab.api()
        .watch("v1", "Service", change -> owners.onChange(change.type().name(), change.object()));
    var opened = new Opened();
    opened.add(
        Invariants.inspectRegularly(
            () -> {
              for (var node : lab.nodes()) {
                errors.read(node.name(), lab.speaker(node).log());
                lab.speaker(node)
                    .takeUnaskedExits()
                    .forEach(
                        status ->
                            Invariants.report(
                                "the speaker on %s %s with status %d"
                                    .formatted(node, ExpectedFaults.EXIT, status)));
              }
            }));
    if (lab.hasClient()) {
      opened.add(OneAnswerer.watch(lab.lan(), lab.answerers(), owners));
    }
    return Optional.of(opened);
  }
}
