package io.herald.datapath.local;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node whose default route is on eth0, and whose probes the test completes. */
public final class FakeNetwork implements Gateways.Network {

  final List<CompletableFuture<Boolean>> probes = new ArrayList<>();
  List<IpAddress> routers = List.of();

  @Override
  public Set<String> defaultLinks() {
    return Set.of("eth0");
  }

  @Override
  public CompletionStage<Boolean> answers(IpAddress gateway, Link link) {
    var probe = new CompletableFuture<Boolean>();
    probes.add(probe);
    return probe;
  }

  @Override
  public List<IpAddress> defaultRouters(String link) {
    return routers;
  }
}
