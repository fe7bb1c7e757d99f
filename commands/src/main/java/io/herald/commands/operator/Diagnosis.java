package io.herald.commands.operator;

import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.meta.ObjectRef;
import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Service;
import io.herald.allocator.allocation.Annotations;
import io.herald.allocator.allocation.Unassigned;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.kubernetes.access.Tree;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * States whether a Service is announced, and why not. Pure.
 *
 * @param cause a one-word code
 * @param fix may be empty
 */
public record Diagnosis(String cause, String message, String fix) {

  public static final String ANNOUNCED = "Announced";

  private static final String UNKNOWN = "Unknown";

  /** Returns whether the answer depends on a speaker that cannot be reached. */
  public boolean isUnknown() {
    return cause.equals(UNKNOWN);
  }

  public boolean isAnnounced() {
    return cause.equals(ANNOUNCED);
  }

  /** Returns the message and the fix in one line. */
  public String line() {
    return fix.isEmpty() ? message : message + "; " + fix;
  }

  public static Diagnosis of(Service service, AllocatorDecisions cluster, Speakers speakers) {
    Attendance attendance = speakers.attendance();
    // Without any answer, not even the class that Herald serves is known.
    if (attendance.isAllUnknown()
        && (service.loadBalancer() || cluster.announcesForeign(service.key()))) {
      return unknown(
          cluster.asAnnounced(service), "no speaker can be reached", attendance.unknown().get(0));
    }
    Diagnosis diagnosis = ofKnown(service, cluster, speakers);
    return diagnosis.isAnnounced() || !cluster.isOurs(service)
        ? cluster
            .foreignRefused(service.key())
            .map(
                why ->
                    new Diagnosis(
                        "ForeignAddressRefused",
                        service.key() + " has an address from elsewhere: " + why,
                        ""))
            .orElse(diagnosis)
        : diagnosis;
  }

  private static Diagnosis ofKnown(Service service, AllocatorDecisions cluster, Speakers speakers) {
    String name = service.key().toString();
    if (cluster.announcesForeign(service.key())) {
      return announced(cluster.asAnnounced(service), cluster, speakers);
    }
    if (!service.loadBalancer()) {
      return new Diagnosis(
          "NotLoadBalancer",
          name + " asks for no address: it is not of type LoadBalancer",
          "set spec.type to LoadBalancer");
    }
    if (!cluster.isOurs(service)) {
      return otherClass(service, cluster.facts().settings().loadBalancerClass());
    }
    return announced(service, cluster, speakers);
  }

  private static Diagnosis announced(
      Service service, AllocatorDecisions cluster, Speakers speakers) {
    String name = service.key().toString();
    String summary = service.ingress().isEmpty() ? " has no address: " : " is not announced: ";
    if (speakers.answering().isEmpty()) {
      return noSpeaker(name + summary, speakers);
    }
    return service.ingress().isEmpty()
        ? unassigned(service, name + summary, cluster, speakers)
        : new AnnouncementDiagnosis(service, name + summary, cluster, speakers).diagnose();
  }

  /** Returns a hint if the Service has spec.externalIPs that Herald does not announce. */
  public static Optional<String> ofExternalIps(Tree service) {
    List<String> own = service.at("spec").texts("externalIPs");
    String annotation = service.at("metadata").at("annotations").text(Annotations.ANNOUNCE_FOREIGN);
    return own.isEmpty() || annotation.equalsIgnoreCase("true")
        ? Optional.empty()
        : Optional.of(
            ("Nobody announces its spec.externalIPs %s: put them into a pool, and ask for them with"
                    + " the annotation metallb.io/loadBalancerIPs of a Service of type LoadBalancer,"
                    + " or have them announced as they are with %s: \"true\"")
                .formatted(String.join(", ", own), Annotations.ANNOUNCE_FOREIGN));
  }

  private static Diagnosis otherClass(Service service, Optional<String> served) {
    String own =
        service.loadBalancerClass().map(text -> "is \"" + text + "\"").orElse("is not set");
    return new Diagnosis(
        "OtherLoadBalancerClass",
        "%s is left to another load balancer: its spec.loadBalancerClass %s, and Herald serves %s"
            .formatted(
                service.key(),
                own,
                served.map(text -> "\"" + text + "\"").orElse("Services without one")),
        "delete it and create it with the right class, which cannot be changed, or set"
            + " herald.services.load-balancer-class; if another controller gives it an address of a"
            + " pool, Herald announces that with the annotation "
            + Annotations.ANNOUNCE_FOREIGN
            + ": \"true\"");
  }

  static Diagnosis unknown(Service service, String why, SpeakerView example) {
    String subject =
        service.ingress().isEmpty()
            ? service.key() + " has no address, and the reason is unknown"
            : "whether %s is announced at %s is unknown"
                .formatted(service.key(), join(service.ingress()));
    return new Diagnosis(
        UNKNOWN,
        "%s: %s (%s: %s)".formatted(subject, why, example.node(), example.error()),
        Attendance.advice(example));
  }

  /** Returns a result if the allocator may be among the speakers that cannot be reached. */
  static Optional<Diagnosis> unknownAllocator(Service service, Speakers speakers) {
    return speakers.attendance().unknown().stream()
        .findFirst()
        .filter(view -> speakers.allocator().isEmpty())
        .map(view -> unknown(service, "the allocator cannot be reached", view));
  }

  static String join(List<IpAddress> addresses) {
    return addresses.stream().map(IpAddress::toString).collect(Collectors.joining(", "));
  }

  private static Diagnosis noSpeaker(String about, Speakers speakers) {
    if (speakers.all().isEmpty()) {
      return new Diagnosis(
          "NoSpeaker",
          about + "no speaker of Herald runs in this cluster",
          "install Herald, or look at what keeps the DaemonSet \"speaker\" from creating pods");
    }
    String pods =
        speakers.all().stream()
            .map(view -> view.pod().name() + " (" + view.error() + ")")
            .limit(3)
            .collect(Collectors.joining(", "));
    return new Diagnosis(
        "NoSpeaker", about + "no speaker answers: " + pods, "look at the logs of these pods");
  }

  private static Diagnosis unassigned(
      Service service, String about, AllocatorDecisions cluster, Speakers speakers) {
    Optional<Finding> refusal =
        speakers.writeProblems().stream().filter(found -> found.error()).findFirst();
    if (speakers.attendance().lacksAllocator()) {
      return new Diagnosis(
          "NoAllocator",
          about
              + "no speaker holds the Lease herald-allocator, so no addresses are allocated"
              + refusal.map(found -> "; " + found.reason()).orElse(""),
          refusal
              .map(Finding::fix)
              .orElse(
                  "if that lasts longer than 20 s, see in the speakers' logs whether they can write to the API server"));
    }
    ClusterSnapshot snapshot = cluster.facts().snapshot();
    Optional<ConfigurationProblem> invalid =
        snapshot.problems().stream().filter(ConfigurationProblem::isInvalidating).findFirst();
    if (invalid.isPresent() && snapshot.configuration().isEmpty()) {
      ConfigurationProblem first = invalid.get();
      if (isMissing(first.object())) {
        return new Diagnosis("NoPool", about + first.message(), first.fix());
      }
      return new Diagnosis(
          "InvalidConfiguration",
          "%sthe configuration is invalid: %s: %s %s"
              .formatted(about, first.object(), first.field(), first.message()),
          first.fix());
    }
    Optional<Unassigned> reason = cluster.unassigned(service.key());
    if (reason.isPresent()) {
      return new Diagnosis(
          name(reason.get().cause()), about + reason.get().reason(), reason.get().fix());
    }
    Optional<Diagnosis> unknown = unknownAllocator(service, speakers);
    if (unknown.isPresent()) {
      return unknown.get();
    }
    Optional<String> reported = speakers.unassigned(service.key());
    if (reported.isPresent()) {
      return new Diagnosis("Unassigned", about + reported.get(), "");
    }
    return speakers.allocation().flag("apiReachable")
        ? new Diagnosis(
            "Pending",
            about + "allocation is pending",
            "it gets one within a second; if not, its events say what the API server refuses")
        : new Diagnosis(
            "NoAllocator",
            about + "the allocator cannot reach the API server",
            "check the connection between the allocator's node and the API server");
  }

  private static String name(Unassigned.Cause cause) {
    return switch (cause) {
      case NO_POOL -> "NoPool";
      case POOL_NOT_FOR_SERVICE -> "NoPoolForService";
      case POOL_FULL -> "PoolFull";
      case UNKNOWN_POOL -> "UnknownPool";
      case WRONG_FAMILY -> "WrongFamily";
      case OUTSIDE_POOLS -> "AddressOutsidePools";
      case NOT_SHARED -> "AddressNotShared";
      case PORT_IN_USE -> "PortInUse";
      case OCCUPIED -> "AddressOccupied";
      case CONFIGURATION_REFUSED -> "InvalidConfiguration";
      case WAITING_FOR_NETWORK -> "WaitingForNetwork";
      case IMPOSSIBLE_REQUEST -> "ImpossibleRequest";
    };
  }

  /** If there is no configuration, the problem names the expected ConfigMap, without a UID. */
  private static boolean isMissing(ObjectRef object) {
    return object.kind().equals("ConfigMap") && object.uid().isEmpty();
  }
}
