package io.herald.lab.fault;

/** The Kubernetes software on one node. No method affects the node's kernel or its links. */
public interface NodeSoftware {
  String KUBELET = "kubelet";
  String KUBE_PROXY = "kube-proxy";
  String CONTAINERD = "containerd";

  /** Returns the program that forwards the Services, which Cilium's agent can be. */
  default String proxy() {
    return KUBE_PROXY;
  }

  /** Kills every process, pods included, and removes kube-proxy's rules. */
  void stopAll();

  /** Undoes {@link #stopAll}. */
  void startAll();

  /** Sends SIGSTOP to every process, pods included. */
  void freezeAll();

  /** Undoes {@link #freezeAll}. */
  void thawAll();

  /** Freezes kube-proxy and removes its rules, until it is {@linkplain #restart restarted}. */
  void breakProxy();

  /** Kills one program and prevents it from restarting. Containers and rules remain. */
  void stop(String program);

  /** Undoes {@link #stop}. */
  void start(String program);

  /** Kills one program, which is started again within a second or so. */
  void restart(String program);
}
