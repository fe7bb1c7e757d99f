package io.herald.commands.check;

import io.herald.commands.access.AccessException;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.LiveCluster;
import io.herald.configuration.BgpExtras;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the ConfigMap {@code bgpextras}, which holds extra FRR configuration, for the commands
 * {@code check} and {@code plan}.
 */
final class BgpExtrasDocument {
  private BgpExtrasDocument() {}

  /**
   * Returns the objects of a running cluster together with its ConfigMap {@code bgpextras}, if the
   * cluster has a BGPPeer. That ConfigMap may contain passwords, so not every user may read it. It
   * is then left out, and {@code notes} receives the reason.
   */
  static Documents addTo(
      Documents live, ClusterOptions cluster, String namespace, Consumer<String> notes)
      throws IOException {
    if (live.all().stream().noneMatch(document -> document.kind().equals("BGPPeer"))) {
      return live;
    }
    try {
      return live.with(
          Documents.of(LiveCluster.readConfigMap(cluster.kubeconfig(), namespace, BgpExtras.NAME)));
    } catch (AccessException e) {
      if (!e.isUnauthorizedOrForbidden()) {
        throw e;
      }
      notes.accept("the ConfigMap " + BgpExtras.NAME + " was not read: " + e.getMessage());
      return live;
    }
  }

  static Optional<String> text(Documents documents, String namespace) {
    return documents
        .find(new ObjectRef("v1", "ConfigMap", namespace, BgpExtras.NAME, ""))
        .map(found -> Json.text(found.content(), "data", BgpExtras.KEY));
  }
}
