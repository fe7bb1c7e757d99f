package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Lane;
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
 * What the allocator knows besides the API's objects.
 *
 * @param speakers the live speakers
 * @param reports the last report of every speaker, alive or not
 * @param occupied the addresses that other hosts use
 * @param holders the Services that have addresses, by the name of their pool, the oldest first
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

  /** Returns the sightings of each live speaker that listens on the interface. */
  List<List<ObservedPrefix>> sightings(String link) {
    Set<Lane> live = speakers.stream().map(SpeakerReport::lane).collect(Collectors.toSet());
    return reports.stream()
        .filter(report -> live.contains(report.lane()))
        .flatMap(report -> Stream.ofNullable(report.prefixes().get(link)))
        .toList();
  }
}
