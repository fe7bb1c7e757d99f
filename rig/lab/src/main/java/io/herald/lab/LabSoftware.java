package io.herald.lab;

import io.herald.lab.control.Controllers;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.kubeproxy.KubeProxy;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import io.herald.lab.node.PerlScripts;
import java.util.Map;

/**
 * Kubernetes on a lab node. The lab's own process does the work of kubelet and kube-proxy.
 * Processes on the node hold their ports, so that the ports freeze and close with the node.
 * Thread-safe.
 */
final class LabSoftware implements NodeSoftware {
  private final Node node;
  private final KubeProxy proxy;
  private final Controllers controllers;
  private final Daemon kubeletPort;
  private final Daemon proxyPort;

  /** Opens both ports. */
  LabSoftware(Node node, KubeProxy proxy, Controllers controllers) {
    this.node = node;
    this.proxy = proxy;
    this.controllers = controllers;
    kubeletPort = startPort(node, KUBELET);
    proxyPort = startPort(node, KUBE_PROXY);
  }

  private static Daemon startPort(Node node, String program) {
    var daemon = node.daemon(program, PerlScripts.command(node, "agent.pl", program), Map.of());
    daemon.start();
    return daemon;
  }

  @Override
  public void stopAll() {
    controllers.nodeIsSilent(node);
    node.killProcesses();
    proxy.removeRules(node);
  }

  @Override
  public void startAll() {
    if (node.host().powered()) {
      node.startProcesses();
      resumeAgents();
    }
  }

  @Override
  public void freezeAll() {
    controllers.nodeIsSilent(node);
    node.pause();
    proxy.suspend(node);
  }

  @Override
  public void thawAll() {
    if (node.host().powered()) {
      node.resume();
      resumeAgents();
    }
  }

  private void resumeAgents() {
    proxy.resume(node);
    controllers.nodeIsBack(node);
  }

  @Override
  public void breakProxy() {
    proxyPort.pause();
    proxy.removeRules(node);
  }

  @Override
  public void stop(String program) {
    var port = port(program);
    if (port.alive()) {
      port.kill();
    }
    if (program.equals(KUBELET)) {
      controllers.nodeIsSilent(node);
    } else {
      proxy.suspend(node);
    }
  }

  @Override
  public void start(String program) {
    if (!node.host().powered()) {
      return;
    }
    port(program).start();
    if (program.equals(KUBELET)) {
      controllers.nodeIsBack(node);
    } else {
      proxy.resume(node);
    }
  }

  @Override
  public void restart(String program) {
    stop(program);
    start(program);
  }

  private Daemon port(String program) {
    return switch (program) {
      case KUBELET -> kubeletPort;
      case KUBE_PROXY -> proxyPort;
      default -> throw new LabException("the lab has no " + program);
    };
  }
}
