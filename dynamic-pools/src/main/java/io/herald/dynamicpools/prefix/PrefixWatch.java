package io.herald.dynamicpools.prefix;

import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the prefixes that routers advertise on one interface. The kernel's addresses do not show
 * that: one stray advertisement leaves a preferred address for hours, and so does a prefix that the
 * router has forgotten. So after each change, this class solicits advertisements for a while.
 *
 * <p>Times are monotonic milliseconds. Not thread-safe.
 */
public final class PrefixWatch {
  /** How long a prefix must be present to become steady, and absent to be dropped again. */
  private static final long HOLD_TIME = 30_000;

  /** A new prefix starts over if it is not advertised for this long. */
  static final long MAX_GAP = 10_000;

  /** RFC 4861 calls this RTR_SOLICITATION_INTERVAL. */
  private static final long INTERVAL = 4_000;

  private static final int MAX_PREFIXES = 16;

  private record Heard(ObservedPrefix sighting, long at) {}

  private final Map<Cidr, Heard> heard = new LinkedHashMap<>();
  private Set<Cidr> configured = Set.of();
  private long solicitingSince;
  private long solicitingUntil = Long.MIN_VALUE;
  private long nextSolicitation = Long.MIN_VALUE;

  /** Takes the interface's addresses. A prefix counts only while the node has an address in it. */
  public void updateAddresses(List<Cidr> addresses, long now) {
    Set<Cidr> next =
        addresses.stream()
            .map(Cidr::address)
            .filter(address -> !address.isIpv4() && !address.isLinkLocal())
            .map(PoolNetwork.Prefix::of)
            .collect(Collectors.toSet());
    if (!next.equals(configured)) {
      configured = next;
      solicit(now);
    }
  }

  public void onAdvertisement(RouterAdvertisement advertisement, long now) {
    for (ObservedPrefix known : sightings()) {
      if (known.router().equals(advertisement.router())
          && !advertisement.preferred().contains(known.prefix())) {
        solicit(now);
        if (!known.steady()) {
          heard.remove(known.prefix());
        }
      }
    }
    advertisement.preferred().stream()
        .filter(configured::contains)
        .forEach(prefix -> onPrefix(prefix, advertisement, now));
  }

  private void onPrefix(Cidr prefix, RouterAdvertisement source, long now) {
    Heard before = heard.get(prefix);
    if (before != null) {
      long since = before.sighting().since();
      heard.put(
          prefix,
          new Heard(
              new ObservedPrefix(
                  prefix,
                  before.sighting().router(),
                  since,
                  now - since >= HOLD_TIME,
                  before.sighting().routed() || source.defaultRouter()),
              now));
    } else if (heard.size() < MAX_PREFIXES) {
      heard.put(
          prefix,
          new Heard(
              new ObservedPrefix(prefix, source.router(), now, false, source.defaultRouter()),
              now));
      solicit(now);
    }
  }

  /** Drops the prefixes that are gone, and returns whether to send a router solicitation now. */
  public boolean onTick(long now) {
    heard.values().removeIf(one -> isGone(one, now));
    if (now >= solicitingUntil || now < nextSolicitation) {
      return false;
    }
    nextSolicitation = now + INTERVAL;
    return true;
  }

  /** Unsolicited advertisements are minutes apart, so only silence after solicitations counts. */
  private boolean isGone(Heard one, long now) {
    return one.sighting().steady()
        ? now < solicitingUntil && now - Math.max(one.at(), solicitingSince) >= HOLD_TIME
        : now - one.at() >= MAX_GAP;
  }

  private void solicit(long now) {
    if (now >= solicitingUntil) {
      solicitingSince = now;
    }
    solicitingUntil = now + HOLD_TIME + MAX_GAP;
  }

  public List<ObservedPrefix> sightings() {
    return heard.values().stream().map(Heard::sighting).toList();
  }
}
