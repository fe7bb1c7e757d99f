package io.herald.commands.explain;

import com.google.gson.JsonObject;
import io.herald.commands.client.HeraldClient;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.snapshot.Service;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The tests that {@code explain} runs for an announced Service. */
record TestedAddresses(List<TestedAddress> all) {

  static final TestedAddresses NONE = new TestedAddresses(List.of());

  /** The most addresses of one Service that are tested. */
  private static final int MAX_ADDRESSES = 8;

  /**
   * Has speakers test the Service's addresses, unless its spec rules that out.
   *
   * @param object the Service as the API server has it
   */
  static TestedAddresses run(
      Service service, JsonObject object, HeraldClient client, Speakers speakers)
      throws IOException {
    List<TestedAddress> tested = ask(service, client, speakers);
    Optional<String> policy =
        tested.stream().anyMatch(TestedAddress::isSilentOnlyForTheTest)
            ? PodPolicies.find(client.cluster(), object)
            : Optional.empty();
    return new TestedAddresses(tested.stream().map(one -> one.withPolicy(policy)).toList());
  }

  private static List<TestedAddress> ask(Service service, HeraldClient client, Speakers speakers)
      throws IOException {
    List<IpAddress> addresses = service.ingress().stream().limit(MAX_ADDRESSES).toList();
    Obstacle own = Obstacle.of(service.exposure());
    Map<IpAddress, String> owners = own == Obstacle.NONE ? owners(addresses, speakers) : Map.of();
    Map<IpAddress, ServiceTestAnswer> answers = client.tester(speakers).test(service.key(), owners);
    Obstacle notAsked = own == Obstacle.NONE ? Obstacle.NO_OWNER : own;
    return addresses.stream()
        .map(
            address ->
                new TestedAddress(
                    service,
                    address,
                    answers.getOrDefault(
                        address,
                        ServiceTestAnswer.skipped(
                            owners.containsKey(address) ? Obstacle.UNAVAILABLE : notAsked)),
                    Optional.empty()))
        .toList();
  }

  /**
   * Returns the owners through which to test. An owner is left out if a standby has taken over and
   * the plan does not show that yet, because clients no longer use it.
   */
  private static Map<IpAddress, String> owners(List<IpAddress> addresses, Speakers speakers) {
    var plan = speakers.plan();
    var announcers = speakers.announcers();
    Map<IpAddress, String> owners = new HashMap<>();
    for (IpAddress address : addresses) {
      plan.assignment(address)
          .flatMap(Assignment::owner)
          .map(Candidate::node)
          .filter(node -> announcers.getOrDefault(address.toString(), Set.of(node)).contains(node))
          .ifPresent(node -> owners.put(address, node));
    }
    return owners;
  }

  /** Returns the diagnosis for the first address that does not work. */
  Optional<Diagnosis> failure() {
    return all.stream().flatMap(tested -> tested.failure().stream()).findFirst();
  }

  /** Returns a sentence for each address, except for the one that {@link #failure} describes. */
  List<String> sentences() {
    Optional<Diagnosis> first = failure();
    return all.stream()
        .filter(tested -> first.isEmpty() || !tested.failure().equals(first))
        .map(TestedAddress::sentence)
        .toList();
  }

  /** Returns the TCP ports that have accepted a connection at any address. */
  Set<Long> accepting() {
    return all.stream()
        .flatMap(tested -> tested.answer().ports().stream())
        .filter(port -> port.result() == ServiceTestAnswer.Result.ACCEPTED)
        .map(ServiceTestAnswer.Port::port)
        .collect(Collectors.toSet());
  }

  List<Map<String, Object>> rows() {
    return all.stream().map(TestedAddress::row).toList();
  }
}
