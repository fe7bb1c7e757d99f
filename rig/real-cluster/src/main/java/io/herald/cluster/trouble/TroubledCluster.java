package io.herald.cluster.trouble;

import io.herald.cluster.WriteFaults;
import io.herald.lab.fault.Rig;
import io.herald.lab.network.Host;
import io.herald.lab.network.Lan;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A cluster that runs Herald, and the operations that can be performed on it from outside. */
interface TroubledCluster extends AutoCloseable {
  Rig rig();

  /** Whether its speakers are set up to spread addresses. */
  boolean spreads();

  /** Whether it runs the application with one pod, which needs real pods and the node rules. */
  boolean hasOnePod();

  default List<Node> nodes() {
    return rig().nodes();
  }

  default Lan lan() {
    return rig().lan();
  }

  /** Returns the client that checks which node answers for an address. */
  Client client();

  /** Returns the host that sends the HTTP requests. */
  Host clientHost();

  /** Returns an admin kubeconfig. */
  Path kubeconfig();

  ProgramResult kubectl(String input, String... arguments);

  void powerOff(Node node);

  void powerOn(Node node);

  /** Kills the speaker, which restarts automatically. */
  void killSpeaker(Node node);

  /** Pauses the speaker until the node's processes are resumed. */
  void pauseSpeaker(Node node);

  /** Sets the clock offset of the node's speaker. Zero is the correct time. */
  void setClock(Node node, Duration ahead);

  void stopApi();

  void startApi();

  WriteFaults writes();

  String image();

  /** How long Kubernetes components may lag after the API server has recovered. */
  Duration catchingUp();

  /** Waits until no speaker is about to be replaced. */
  void awaitRollout(Duration limit);

  /** Runs a shell command on the node. */
  ProgramResult shell(Node node, String command);

  void keepLogs(Path folder) throws IOException;

  @Override
  void close();
}
