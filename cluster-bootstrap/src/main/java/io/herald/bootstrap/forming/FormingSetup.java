package io.herald.bootstrap.forming;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import io.herald.bootstrap.settings.Settings;

/** The arguments of the discovery method and the join decider, which Akka creates by reflection. */
public final class FormingSetup extends Setup {
  private final Settings settings;
  private final KnownSpeakers knownSpeakers;

  public FormingSetup(Settings settings, KnownSpeakers knownSpeakers) {
    this.settings = settings;
    this.knownSpeakers = knownSpeakers;
  }

  static FormingSetup of(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(FormingSetup.class)
        .orElseThrow(() -> new IllegalStateException("not an actor system of a speaker"));
  }

  Settings settings() {
    return settings;
  }

  KnownSpeakers knownSpeakers() {
    return knownSpeakers;
  }
}
