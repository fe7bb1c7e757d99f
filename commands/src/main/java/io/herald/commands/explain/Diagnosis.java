package io.herald.commands.explain;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.ServiceAnswer;
import io.herald.commands.report.FixAdvice;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The first line of {@code herald explain}, which says whether a Service is announced, and if not,
 * why.
 *
 * @param cause a code for scripts, such as "Announced" or "NoAllocator"
 * @param remedy what the user should do; its text may be empty
 */
public record Diagnosis(String cause, String message, Fix remedy) {

  public static final String ANNOUNCED = "Announced";

  private static final String UNKNOWN = "Unknown";

  /** Creates a diagnosis whose fix is the same for every installation. */
  public Diagnosis(String cause, String message, String fix) {
    this(cause, message, Fix.text(fix));
  }

  public String fix() {
    return remedy.toString();
  }

  Diagnosis wordedBy(FixAdvice advice) {
    return new Diagnosis(cause, message, advice.wordWithPlace(remedy));
  }

  /**
   * Returns whether the Service's state could not be determined, because a speaker cannot be
   * reached.
   */
  public boolean isUnknown() {
    return cause.equals(UNKNOWN);
  }

  public boolean isAnnounced() {
    return cause.equals(ANNOUNCED);
  }

  /** Returns the message and the fix in one line. */
  public String line() {
    return fix().isEmpty() ? message : message + "; " + fix();
  }

  public static Diagnosis of(Service service, ServiceAnswer decision, Speakers speakers) {
    SpeakerStatuses statuses = speakers.statuses();
    // If no speaker can be reached, the result is unknown for every Service that Herald might
    // announce. Even its loadBalancerClass cannot rule that out, since only the speakers know which
    // class they serve.
    if (statuses.isAllUnknown() && (service.loadBalancer() || !decision.foreign().isEmpty())) {
      return unknown(
          decision.asAnnounced(service), "no speaker can be reached", statuses.unknown().get(0));
    }
    Diagnosis diagnosis = ofKnown(service, decision, speakers);
    return !decision.foreignRefused().isEmpty() && (diagnosis.isAnnounced() || !decision.ours())
        ? new Diagnosis(
            "ForeignAddressRefused",
            service.key() + " has an address from elsewhere: " + decision.foreignRefused(),
            "")
        : diagnosis;
  }

  private static Diagnosis ofKnown(Service service, ServiceAnswer decision, Speakers speakers) {
    String name = service.key().toString();
    if (!decision.foreign().isEmpty()) {
      return announced(decision.asAnnounced(service), decision, speakers);
    }
    if (!service.loadBalancer()) {
      return new Diagnosis(
          "NotLoadBalancer",
          name + " asks for no address: it is not of type LoadBalancer",
          "set spec.type to LoadBalancer");
    }
    if (!decision.ours()) {
      return otherClass(
          service,
          Optional.of(speakers.settings().loadBalancerClass()).filter(text -> !text.isEmpty()));
    }
    return announced(service, decision, speakers);
  }

  private static Diagnosis announced(Service service, ServiceAnswer decision, Speakers speakers) {
    String name = service.key().toString();
    String summary = service.ingress().isEmpty() ? " has no address: " : " is not announced: ";
    if (speakers.answering().isEmpty()) {
      return noSpeaker(name + summary, speakers);
    }
    return service.ingress().isEmpty()
        ? unassigned(service, name + summary, decision, speakers)
        : new AnnouncementDiagnosis(service, name + summary, decision, speakers).diagnose();
  }

  /** Returns a hint if the Service has spec.externalIPs that Herald does not announce. */
  public static Optional<String> ofExternalIps(JsonObject service) {
    List<String> own = Json.texts(service, "spec", "externalIPs");
    String annotation =
        Json.text(service, "metadata", "annotations", ServiceAnnotation.ANNOUNCE_FOREIGN.key());
    return own.isEmpty() || annotation.equalsIgnoreCase("true")
        ? Optional.empty()
        : Optional.of(
            ("Nobody announces its spec.externalIPs %s: put them into a pool, and ask for them with"
                    + " the annotation metallb.io/loadBalancerIPs of a Service of type LoadBalancer,"
                    + " or have them announced as they are with %s: \"true\"")
                .formatted(String.join(", ", own), ServiceAnnotation.ANNOUNCE_FOREIGN.key()));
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
        Fix.text(
                "to have Herald announce an address of its pools that another controller assigns, add the annotation %s: \"true\"; otherwise delete it and create it with the right class, since that field is immutable, or "
                    .formatted(ServiceAnnotation.ANNOUNCE_FOREIGN.key()))
            .then(Fix.edit("set herald.services.load-balancer-class")));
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
        SpeakerStatuses.advice(example));
  }

  /**
   * Returns the diagnosis "unknown" if no responding speaker runs the allocator, and it may be
   * running on one that cannot be reached.
   */
  static Optional<Diagnosis> unknownAllocator(Service service, Speakers speakers) {
    return speakers.statuses().unknown().stream()
        .findFirst()
        .filter(view -> speakers.allocator().isEmpty())
        .map(view -> unknown(service, "the allocator cannot be reached", view));
  }

  static String join(List<IpAddress> addresses) {
    return String.join(", ", Records.texts(addresses));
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

  private static Optional<Problem> accessProblem(Speakers speakers) {
    return speakers.answering().stream()
        .flatMap(view -> view.problems().stream())
        .filter(
            found ->
                found.is(
                    ProblemCode.TOKEN_REJECTED,
                    ProblemCode.WRITES_REFUSED,
                    ProblemCode.PERMISSION_MISSING))
        .findFirst();
  }

  /** Returns the diagnosis that no allocator runs, with the cause if a speaker knows it. */
  static Diagnosis noAllocator(String about, String consequence, Speakers speakers) {
    Optional<Problem> refusal = accessProblem(speakers);
    return new Diagnosis(
        "NoAllocator",
        about
            + "no speaker holds the allocator's Lease, so "
            + consequence
            + refusal.map(found -> "; " + found.message()).orElse(""),
        refusal
            .map(Problem::remedy)
            .orElse(
                Fix.text(
                    "if that lasts longer than 20 s, check in the speakers' logs whether they can write to the API server")));
  }

  private static Diagnosis unassigned(
      Service service, String about, ServiceAnswer decision, Speakers speakers) {
    if (speakers.statuses().lacksAllocator()) {
      return noAllocator(about, "no addresses are allocated", speakers);
    }
    Optional<Problem> refusal = accessProblem(speakers);
    if (decision.unassigned().exists()) {
      return because(about, decision.unassigned());
    }
    if (refusal.isPresent()) {
      return new Diagnosis("Pending", about + refusal.get().message(), refusal.get().remedy());
    }
    Optional<Diagnosis> unknown = unknownAllocator(service, speakers);
    if (unknown.isPresent()) {
      return unknown.get();
    }
    Optional<String> reported = speakers.unassigned(service.key());
    if (reported.isPresent()) {
      return new Diagnosis("Unassigned", about + reported.get(), "");
    }
    return speakers.allocation().apiReachable()
        ? new Diagnosis(
            "Pending",
            about + "allocation is pending",
            "the Service should get an address within a second; if not, its events say what the API server refuses")
        : new Diagnosis(
            "NoAllocator",
            about + "the allocator cannot reach the API server",
            "check the connection between the allocator's node and the API server");
  }

  static Diagnosis because(String about, ServiceAnswer.Reason reason) {
    return new Diagnosis(reason.cause(), about + reason.message(), reason.remedy());
  }
}
