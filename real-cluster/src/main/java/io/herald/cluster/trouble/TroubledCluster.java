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

/** A cluster with Herald on it, and what can be done to it from outside. */
interface TroubledCluster extends AutoCloseable {
  Rig rig();

  /** Whether its speakers are set up to spread addresses. */
  boolean spreads();

  default List<Node> nodes() {
    return rig().nodes();
  }

  default Lan lan() {
    return rig().lan();
  }

  /** Asks who has an address. */
  Client client();

  /** Where pages are asked for. */
  Host clientHost();

  /** With every right. */
  Path kubeconfig();

  ProgramResult kubectl(String input, String... arguments);

  void powerOff(Node node);

  void powerOn(Node node);

  /** Kills the speaker, which is started again by itself. */
  void killSpeaker(Node node);

  /** Stops the speaker until the node's processes are told to continue. */
  void pauseSpeaker(Node node);

  /** Sets the clock by which the node's speaker goes; zero is right. */
  void setClock(Node node, Duration ahead);

  void stopApi();

  void startApi();

  WriteFaults writes();

  /** The name of the image under test. */
  String image();

  /** How long Kubernetes' own programs may lag behind an API server that is back. */
  Duration catchingUp();

  /** Waits until no speaker is about to be replaced. */
  void awaitRollout(Duration limit);

  /** Runs a shell's command line on the node. */
  ProgramResult shell(Node node, String command);

  /** Saves what everybody has said. */
  void keepLogs(Path folder) throws IOException;

  @Override
  void close();
}
