package io.herald.speaker.adapters;

import io.herald.announcer.arpndp.Conflict;
import io.herald.announcer.wire.WireListener;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.speaker.metrics.SpeakerState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the events of the ARP and NDP responder, and forwards them to the actors of the current
 * actor system. The responder outlives actor systems, so each new one replaces the target with
 * {@link #listen}. Thread-safe.
 */
public final class WireEvents implements WireListener {
  private static final Logger log = LoggerFactory.getLogger(WireEvents.class);

  private final SpeakerState speakerState;
  private final AtomicReference<WireListener> target = new AtomicReference<>(WireListener.NONE);

  public WireEvents(SpeakerState speakerState) {
    this.speakerState = speakerState;
  }

  public void listen(WireListener listener) {
    target.set(listener);
  }

  @Override
  public void linksChanged(List<Link> links) {
    log.atInfo().addKeyValue("links", links).log("links");
    target.get().linksChanged(links);
  }

  @Override
  public void conflict(Conflict conflict) {
    (conflict.lasting() ? log.atWarn() : log.atInfo())
        .addKeyValue("address", conflict.address())
        .addKeyValue("mac", conflict.mac())
        .addKeyValue("link", conflict.link())
        .addKeyValue("speaker", conflict.speaker())
        .log(
            conflict.lasting()
                ? "another host claims an announced address"
                : "another speaker claims an address, as it does during a move");
    speakerState.conflictDetected(conflict.address(), conflict.mac(), conflict.speaker());
    target.get().conflict(conflict);
  }

  @Override
  public void withdrawnAfterStall(Set<IpAddress> addresses) {
    target.get().withdrawnAfterStall(addresses);
  }

  @Override
  public void nodeAnswers(String node, boolean answers) {
    target.get().nodeAnswers(node, answers);
  }

  @Override
  public void standInRepliesDropped(String node) {
    target.get().standInRepliesDropped(node);
  }

  @Override
  public void firstAnswer(IpAddress address, String link, Duration sinceAnnounced) {
    log.atInfo()
        .addKeyValue("address", address)
        .addKeyValue("link", link)
        .addKeyValue("millis", sinceAnnounced.toMillis())
        .log("first answer");
  }
}
