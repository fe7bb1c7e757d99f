package io.herald.lab.bench.peers;

import io.herald.lab.Lab;
import io.herald.lab.node.Node;

/** Herald with its default settings. Herald itself decides which node announces an address. */
final class Herald implements Contender {
  private final Lab lab;
  private String address = "";

  Herald(Lab lab) {
    this.lab = lab;
  }

  @Override
  public String name() {
    return "Herald";
  }

  @Override
  public String address() {
    return address;
  }

  /** Selects the address that the next run measures. */
  void use(String address) {
    this.address = address;
  }

  @Override
  public void begin(Node owner, Node standby) {
    // Herald chooses the owner, and the other programs follow it.
  }

  @Override
  public long kill(Node node) {
    return lab.speaker(node).kill();
  }

  @Override
  public void restart(Node node) {
    lab.speaker(node).start();
  }
}
