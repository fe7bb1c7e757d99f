package io.herald.bootstrap.forming;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import io.herald.bootstrap.BootstrapSettings;

/**
 * Passes the settings and the known speaker addresses to {@link PodDiscovery} and {@link
 * FormingJoinDecider}. Akka creates both by reflection, so they cannot get these as constructor
 * arguments.
 */
public final class FormingSetup extends Setup {
  private final BootstrapSettings settings;
  private final KnownSpeakers knownSpeakers;

  public FormingSetup(BootstrapSettings settings, KnownSpeakers knownSpeakers) {
    this.settings = settings;
    this.knownSpeakers = knownSpeakers;
  }

  public static FormingSetup of(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(FormingSetup.class)
        .orElseThrow(() -> new IllegalStateException("not an actor system of a speaker"));
  }

  public BootstrapSettings settings() {
    return settings;
  }

  KnownSpeakers knownSpeakers() {
    return knownSpeakers;
  }
}
