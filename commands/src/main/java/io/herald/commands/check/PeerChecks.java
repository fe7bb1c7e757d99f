package io.herald.commands.check;

import io.herald.bgp.PeerRefusal;
import io.herald.bgp.PeerRules;
import io.herald.commands.documents.Documents;
import io.herald.configuration.ConfigMapReader;
import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.CustomResourceReader;
import io.herald.configuration.ResourceSource;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds BGP peers that the API server accepts, but with which no node can have a session. */
final class PeerChecks {

  private PeerChecks() {}

  static List<ConfigurationProblem> of(Documents documents) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (ResourceSource source : documents.resources("BGPPeer")) {
      CustomResourceReader.peer(source)
          .flatMap(PeerChecks::refusal)
          .ifPresent(why -> problems.add(problem(source.ref(), "spec." + why.field(), why)));
    }
    return problems;
  }

  static List<ConfigurationProblem> of(ConfigMapSource configMap) {
    List<BgpPeer> peers =
        ConfigMapReader.read(configMap)
            .configuration()
            .map(Configuration::bgp)
            .map(BgpConfiguration::peers)
            .orElse(List.of());
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (BgpPeer peer : peers) {
      // Derive the peer's position in the ConfigMap's list from its generated name: peer1, peer2
      // and so on.
      int index = Integer.parseInt(peer.name().substring("peer".length())) - 1;
      refusal(peer)
          .ifPresent(
              why ->
                  problems.add(
                      problem(configMap.ref(), "peers[" + index + "]." + key(why.field()), why)));
    }
    return problems;
  }

  /** Converts a field name such as {@code routerID} to the ConfigMap's {@code router-id}. */
  private static String key(String field) {
    return field.replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
  }

  /**
   * Returns why a field of the peer's spec prevents a session. An invalid name is left out, because
   * the check of the object's metadata already reports it.
   */
  private static Optional<PeerRefusal> refusal(BgpPeer peer) {
    return PeerRules.refusal(peer).filter(why -> !why.field().isEmpty());
  }

  private static ConfigurationProblem problem(ObjectRef object, String field, PeerRefusal why) {
    return ConfigurationProblem.refused(
        object, field, why.reason() + ", so there will be no session", why.fix());
  }
}
