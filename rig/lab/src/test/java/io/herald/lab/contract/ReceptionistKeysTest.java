package io.herald.lab.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.protocol.TakeoverCommand;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Akka sends a receptionist key with its ID and the full name of its class. If either changes,
 * speakers of two releases do not find each other during an upgrade.
 */
class ReceptionistKeysTest {
  private static final Pattern KEY =
      Pattern.compile("ServiceKey\\.create\\(\\s*(\\w+)\\.class,\\s*\"([^\"]+)\"");

  @Test
  void classes_haveTheirReleasedNames() {
    assertThat(
            Stream.of(
                    AllocatorCommand.class,
                    AnnouncerCommand.class,
                    TakeoverCommand.class,
                    DeadNodeCommand.class,
                    PlanPublished.class,
                    ProbeRequest.class)
                .map(Class::getName))
        .containsExactly(
            "io.herald.actors.protocol.AllocatorCommand",
            "io.herald.actors.protocol.AnnouncerCommand",
            "io.herald.actors.protocol.TakeoverCommand",
            "io.herald.actors.protocol.DeadNodeCommand",
            "io.herald.actors.protocol.PlanPublished",
            "io.herald.actors.protocol.ProbeRequest");
  }

  @Test
  void keys_haveTheirReleasedClassesAndIds() throws IOException {
    assertThat(
            KEY.matcher(StatusPageTest.code())
                .results()
                .map(key -> key.group(1) + " " + key.group(2)))
        .containsExactlyInAnyOrder(
            "AllocatorCommand allocator",
            "AllocatorCommand allocator-without-lease",
            "AnnouncerCommand announcers",
            "TakeoverCommand takeover",
            "DeadNodeCommand dead-nodes",
            "PlanPublished plan-followers",
            "ProbeRequest address-probers");
  }
}
