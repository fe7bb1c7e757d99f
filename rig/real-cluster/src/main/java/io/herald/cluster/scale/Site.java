package io.herald.cluster.scale;

import io.herald.lab.fault.Rig;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.io.IOException;
import java.nio.file.Path;

/** The lab or the real cluster, with three nodes and the node rules. */
interface Site extends AutoCloseable {
  int NODES = 3;

  Rig rig();

  Client client();

  /** Returns a kubeconfig for the machine's own network. */
  Path kubeconfig();

  /** Returns a kubeconfig for the client's host. */
  Path clientKubeconfig();

  /** Installs a version of Herald. It does not wait for the speakers. */
  void install(Version version) throws IOException, InterruptedException;

  /** Applies a manifest. */
  void apply(String yaml);

  /** Kills all speakers, and lets new ones start. It does not wait for those. */
  void restart();

  /** Returns the log of the garbage collector of a node's speaker. A native one writes none. */
  Path collectorLog(Node node);

  /** Saves the logs of the speakers. */
  void keepLogs(Path folder) throws IOException;

  @Override
  void close();

  default long speakerPid(Node node) {
    return rig()
        .speakerProcess(node)
        .orElseThrow(() -> new LabException("no speaker runs on " + node))
        .pid();
  }
}
