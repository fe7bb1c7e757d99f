package io.herald.dynamicpools.prefix;

import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the IPv6 prefixes that routers currently advertise on one interface. The kernel's
 * addresses do not show this: an address stays preferred for hours after a single stray
 * advertisement, or after the router has stopped advertising its prefix. Routers also advertise
 * only every few minutes by themselves. So after each change, this class asks for router
 * solicitations to be sent for {@link #HOLD_TIME} plus {@link #MAX_GAP}, and evaluates the answers.
 *
 * <p>Times are monotonic milliseconds. Not thread-safe.
 */
public final class PrefixWatch {
  /**
   * The time in milliseconds for which a prefix must be advertised before a pool may use it. Such a
   * prefix is dropped again after it has been missing for the same time despite router
   * solicitations.
   */
  private static final long HOLD_TIME = 30_000;

  /**
   * The longest gap in milliseconds between the advertisements of a new prefix. After a longer gap,
   * the prefix is dropped, and has to be advertised for the whole {@link #HOLD_TIME} again.
   * Prefixes that first appear within this time of each other count as equally new.
   */
  static final long MAX_GAP = 10_000;

  /**
   * The interval between router solicitations in milliseconds, which is RTR_SOLICITATION_INTERVAL
   * in RFC 4861.
   */
  private static final long INTERVAL = 4_000;

  private static final int MAX_PREFIXES = 16;

  private record LastAdvertised(ObservedPrefix observed, long at) {}

  private final Map<Cidr, LastAdvertised> advertised = new LinkedHashMap<>();
  private Set<Cidr> configured = Set.of();
  private long solicitingSince;
  private long solicitingUntil = Long.MIN_VALUE;
  private long nextSolicitation = Long.MIN_VALUE;

  /**
   * Records the interface's current addresses, and starts soliciting routers if their prefixes have
   * changed. Advertisements of a prefix are ignored unless the node has an address in it.
   */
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
    for (ObservedPrefix known : observedPrefixes()) {
      if (known.router().equals(advertisement.router())
          && !advertisement.preferred().contains(known.prefix())) {
        solicit(now);
        if (!known.steady()) {
          advertised.remove(known.prefix());
        }
      }
    }
    advertisement.preferred().stream()
        .filter(configured::contains)
        .forEach(prefix -> onPrefix(prefix, advertisement, now));
  }

  private void onPrefix(Cidr prefix, RouterAdvertisement source, long now) {
    LastAdvertised before = advertised.get(prefix);
    if (before != null) {
      long since = before.observed().since();
      advertised.put(
          prefix,
          new LastAdvertised(
              new ObservedPrefix(
                  prefix,
                  before.observed().router(),
                  since,
                  now - since >= HOLD_TIME,
                  before.observed().routed() || source.defaultRouter()),
              now));
    } else if (advertised.size() < MAX_PREFIXES) {
      advertised.put(
          prefix,
          new LastAdvertised(
              new ObservedPrefix(prefix, source.router(), now, false, source.defaultRouter()),
              now));
      solicit(now);
    }
  }

  /**
   * Drops the prefixes that are no longer advertised, and returns whether the caller should send a
   * router solicitation now.
   */
  public boolean onTick(long now) {
    advertised.values().removeIf(last -> isGone(last, now));
    if (now >= solicitingUntil || now < nextSolicitation) {
      return false;
    }
    nextSolicitation = now + INTERVAL;
    return true;
  }

  /**
   * Returns whether a prefix is no longer advertised. A new prefix is gone after a gap of {@link
   * #MAX_GAP}. An established one is gone only after routers have been solicited for {@link
   * #HOLD_TIME} without advertising it, because unsolicited advertisements are minutes apart.
   */
  private boolean isGone(LastAdvertised last, long now) {
    return last.observed().steady()
        ? now < solicitingUntil && now - Math.max(last.at(), solicitingSince) >= HOLD_TIME
        : now - last.at() >= MAX_GAP;
  }

  private void solicit(long now) {
    if (now >= solicitingUntil) {
      solicitingSince = now;
    }
    solicitingUntil = now + HOLD_TIME + MAX_GAP;
  }

  public List<ObservedPrefix> observedPrefixes() {
    return advertised.values().stream().map(LastAdvertised::observed).toList();
  }
}
