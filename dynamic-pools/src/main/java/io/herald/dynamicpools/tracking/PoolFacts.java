package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Service;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The inputs that {@link PoolTracker} needs from the allocator, besides the Kubernetes objects.
 *
 * @param speakers the reports of the live speakers
 * @param reports the last DHCP results and observed prefixes of every speaker, alive or not
 * @param occupied the addresses that hosts outside the cluster use
 * @param holders returns, for a pool's name, the Services that have addresses from that pool, the
 *     oldest first
 */
public record PoolFacts(
    Collection<SpeakerReport> speakers,
    Collection<PoolReport> reports,
    Set<IpAddress> occupied,
    Function<String, List<Service>> holders,
    Instant time) {

  /** Returns the addresses on the live speakers' interfaces. */
  Stream<Cidr> interfaceAddresses() {
    return speakers.stream()
        .flatMap(speaker -> speaker.links().stream())
        .flatMap(link -> link.subnets().stream());
  }

  /**
   * Returns the IPv6 prefixes that are advertised on an interface, as one list for each live
   * speaker that listens there.
   */
  List<List<ObservedPrefix>> observedPrefixes(String link) {
    Set<MemberId> live = speakers.stream().map(SpeakerReport::memberId).collect(Collectors.toSet());
    return reports.stream()
        .filter(report -> live.contains(report.memberId()))
        .flatMap(report -> Stream.ofNullable(report.prefixes().get(link)))
        .toList();
  }
}
