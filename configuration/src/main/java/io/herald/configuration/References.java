package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpAdvertisement;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.L2Advertisement;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the references between custom resources, and warns about pools that are not announced. A
 * peer's missing BFD profile is an error. A missing pool or peer in an advertisement is only a
 * warning, because the advertisement still works for the other pools and peers.
 */
final class References {

  private static final String UNANNOUNCED = "its addresses are assigned, but not announced";

  static final String NO_NEIGHBOR = "there is no BGP peer: " + UNANNOUNCED;

  private final Map<String, Map<String, ObjectRef>> objects = new HashMap<>();

  References(ConfigurationInput input) {
    for (ResourceSource source : input.resources()) {
      objects
          .computeIfAbsent(source.ref().kind(), kind -> new HashMap<>())
          .putIfAbsent(source.ref().name(), source.ref());
    }
  }

  ObjectRef ref(String kind, String name) {
    ObjectRef ref = of(kind).get(name);
    if (ref == null) {
      throw new IllegalArgumentException("no " + kind + " " + name);
    }
    return ref;
  }

  private Map<String, ObjectRef> of(String kind) {
    return objects.getOrDefault(kind, Map.of());
  }

  List<ConfigurationProblem> check(Configuration configuration) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (L2Advertisement ad : configuration.l2Advertisements()) {
      problems.addAll(missing("L2Advertisement", ad.name(), ad.pools(), "IPAddressPool"));
    }
    for (BgpAdvertisement ad : configuration.bgp().advertisements()) {
      problems.addAll(missing("BGPAdvertisement", ad.name(), ad.pools(), "IPAddressPool"));
      problems.addAll(missing("BGPAdvertisement", ad.name(), ad.peers(), "BGPPeer"));
    }
    configuration.bgp().peers().forEach(peer -> checkProfile(peer, problems));
    configuration
        .pools()
        .forEach(
            pool -> problems.addAll(PoolNetworkReader.checkRouting(pool, configuration, this)));
    configuration.pools().stream()
        .filter(pool -> !pool.gateways().isEmpty() && configuration.isRouted(pool))
        .forEach(pool -> problems.add(GatewayReader.routed(ref("IPAddressPool", pool.name()))));
    configuration.pools().stream()
        .filter(pool -> configuration.l2Advertisements().stream().noneMatch(ad -> ad.covers(pool)))
        .filter(pool -> configuration.bgp().peers().isEmpty() || !configuration.isAdvertised(pool))
        .limit(Problems.MAX_PROBLEMS)
        .forEach(pool -> problems.add(unannounced(pool, configuration.isAdvertised(pool))));
    return problems;
  }

  private List<ConfigurationProblem> missing(
      String kind, String name, Set<String> wanted, String wantedKind) {
    String field = wantedKind.equals("BGPPeer") ? "spec.peers" : "spec.ipAddressPools";
    return new TreeSet<>(wanted)
        .stream()
            .filter(missingName -> !of(wantedKind).containsKey(missingName))
            .limit(Problems.MAX_PROBLEMS)
            .map(
                missingName ->
                    ConfigurationProblem.warning(
                        ref(kind, name),
                        field,
                        "there is no " + wantedKind + " \"" + Value.shorten(missingName) + "\"",
                        "create it, or remove the name; the rest still applies"))
            .toList();
  }

  private void checkProfile(BgpPeer peer, List<ConfigurationProblem> problems) {
    peer.bfdProfile()
        .filter(profile -> !of("BFDProfile").containsKey(profile))
        .ifPresent(
            profile ->
                problems.add(
                    new ConfigurationProblem(
                            ref("BGPPeer", peer.name()),
                            "spec.bfdProfile",
                            "there is no BFDProfile \"" + Value.shorten(profile) + "\"",
                            "create it, or remove the name")
                        .lacking("BFDProfile")));
  }

  private ConfigurationProblem unannounced(AddressPool pool, boolean overBgp) {
    return ConfigurationProblem.warning(
        ref("IPAddressPool", pool.name()),
        "",
        overBgp
            ? "only BGPAdvertisements cover this pool, and " + NO_NEIGHBOR
            : "no advertisement covers this pool: " + UNANNOUNCED,
        overBgp
            ? "create a BGPPeer, or an L2Advertisement"
            : "create an L2Advertisement; one with an empty spec covers every pool");
  }
}
