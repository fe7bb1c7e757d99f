package io.herald.commands.client;

import com.google.gson.JsonParseException;
import io.herald.commands.access.AccessException;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Asks speakers to test the addresses of a Service through their owners. */
public final class TestClient {

  /** The most speakers that are asked in turn for one address, if the first cannot test it. */
  private static final int MAX_ASKED = 3;

  private final SpeakerClient client;
  private final ScatterGather scatterGather;
  private final Speakers speakers;

  TestClient(SpeakerClient client, ScatterGather scatterGather, Speakers speakers) {
    this.client = client;
    this.scatterGather = scatterGather;
    this.speakers = speakers;
  }

  /**
   * Tests the addresses in parallel. The result lacks those whose test did not end in time.
   *
   * @param owners the owner of each address
   */
  public Map<IpAddress, ServiceTestAnswer> test(ServiceKey key, Map<IpAddress, String> owners)
      throws IOException {
    return scatterGather.ask(
        owners.keySet(),
        address -> test(key, address, owners.getOrDefault(address, "")),
        unused -> true);
  }

  private ServiceTestAnswer test(ServiceKey key, IpAddress address, String owner) {
    var answer =
        ServiceTestAnswer.skipped(
            speakers.all().stream().allMatch(view -> view.node().equals(owner))
                ? Obstacle.NO_PATH
                : Obstacle.UNAVAILABLE);
    for (SpeakerView tester : testers(address, owner)) {
      answer = ask(tester, key, address);
      if (!Set.of(Obstacle.UNAVAILABLE, Obstacle.NO_PATH, Obstacle.BUSY)
          .contains(answer.obstacle())) {
        break;
      }
    }
    return answer;
  }

  /**
   * Returns the speakers to ask. Those on the address's subnet come first, as clients are there.
   */
  private List<SpeakerView> testers(IpAddress address, String owner) {
    Set<String> onLink =
        speakers.reports().stream()
            .filter(report -> report.links().stream().anyMatch(link -> link.isOnLink(address)))
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    return speakers.answering().stream()
        .filter(view -> !view.node().equals(owner))
        .sorted(
            Comparator.comparing(
                    (SpeakerView view) -> speakers.failedNodes().containsKey(view.node()))
                .thenComparing(view -> !onLink.contains(view.node())))
        .limit(MAX_ASKED)
        .toList();
  }

  private ServiceTestAnswer ask(SpeakerView tester, ServiceKey key, IpAddress address) {
    try {
      return Records.read(
          Json.child(client.test(tester.pod(), key, address), "test"), ServiceTestAnswer.class);
    } catch (AccessException | JsonParseException | IllegalArgumentException e) {
      return ServiceTestAnswer.skipped(Obstacle.UNAVAILABLE);
    }
  }
}
