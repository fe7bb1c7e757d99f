package io.herald.commands;

import io.herald.commands.operator.Checkup;
import io.herald.commands.operator.DeadEndpointsCheck;
import io.herald.commands.operator.SettingsCheck;
import io.herald.commands.operator.Speakers;
import io.herald.commands.operator.Spreading;
import io.herald.commands.operator.Survey;
import io.herald.commands.operator.Trouble;
import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code herald doctor}: diagnoses speakers, nodes, the network and settings. */
@Command(
    name = "doctor",
    description = {
      "Finds what keeps addresses from being announced, and says how to fix it: speakers that do"
          + " not run, ports closed between nodes, IPVS without strictARP, strict rp_filter,"
          + " interfaces that receive nothing, machines with the same hardware address, other hosts"
          + " with a Service's address, a second load balancer, several versions.",
      "",
      "It changes nothing, and connects only to the API server."
    },
    exitCodeList = {
      "0:no errors; there may be warnings",
      "1:errors were found",
      OperatorCommand.NO_ANSWER,
      Subcommand.FAULT
    })
final class DoctorCommand extends OperatorCommand {

  /** The API paths in which to search for other load balancers. */
  private static final List<String> WORKLOADS =
      List.of(
          "/apis/apps/v1/daemonsets",
          "/apis/apps/v1/deployments",
          "/api/v1/namespaces/kube-system/pods");

  @Mixin private Output output = new Output();

  @Override
  int run(Survey survey, Progress progress) throws IOException {
    Speakers speakers = survey.speakers();
    Set<String> nodes =
        list(survey, progress, "/api/v1/nodes").stream()
            .map(node -> node.at("metadata").text("name"))
            .collect(Collectors.toSet());
    List<Tree> workloads = new ArrayList<>();
    for (String path : WORKLOADS) {
      workloads.addAll(list(survey, progress, path));
    }
    List<Trouble> troubles = new ArrayList<>(settings(survey, progress, workloads));
    troubles.addAll(
        Checkup.troubles(
            new Checkup.Evidence(
                speakers, nodes, survey.metrics(speakers), survey.members(speakers), workloads)));
    deadEndpointRights(survey, progress, workloads)
        .flatMap(
            DeadEndpointsCheck.isWanted(speakers)
                ? DeadEndpointsCheck::trouble
                : DeadEndpointsCheck::leftover)
        .ifPresent(troubles::add);
    troubles.addAll(Spreading.troubles(list(survey, progress, "/api/v1/services"), speakers));
    troubles.sort(Comparator.comparing(trouble -> !trouble.error()));
    if (troubles.isEmpty() && output.isTable()) {
      say("No problems found with " + count(speakers.all().size(), "speaker") + ".");
    }
    if (output.isTable()) {
      // A table of whole sentences would be wider than any terminal.
      troubles.forEach(this::say);
    } else {
      output.print(out(), "problems", troubles.stream().map(DoctorCommand::row).toList());
    }
    return troubles.stream().anyMatch(Trouble::error) ? PROBLEMS : FINE;
  }

  /** Checks the settings that the speakers' DaemonSet takes from a ConfigMap. */
  private static List<Trouble> settings(Survey survey, Progress progress, List<Tree> workloads)
      throws IOException {
    String here = "/namespaces/" + survey.namespace();
    Optional<Tree> daemonSet = daemonSet(survey, workloads);
    if (daemonSet.isEmpty()) {
      return List.of();
    }
    String name = SettingsCheck.source(daemonSet.get()).orElseThrow();
    List<Tree> roles =
        list(survey, progress, "/apis/rbac.authorization.k8s.io/v1" + here + "/roles");
    // With the selector, a permission for this one ConfigMap is enough.
    Map<String, String> byName = Map.of("fieldSelector", "metadata.name=" + name);
    return list(survey, progress, "/api/v1" + here + "/configmaps", byName).stream()
        .filter(one -> one.at("metadata").text("name").equals(name))
        .flatMap(one -> SettingsCheck.troubles(daemonSet.get(), one, roles).stream())
        .toList();
  }

  private static Optional<Tree> daemonSet(Survey survey, List<Tree> workloads) {
    return workloads.stream()
        .filter(one -> one.at("metadata").text("namespace").equals(survey.namespace()))
        .filter(one -> SettingsCheck.source(one).isPresent())
        .findFirst();
  }

  /** Reads the RBAC objects and policy bindings; returns empty if that is forbidden. */
  private static Optional<DeadEndpointsCheck.Rights> deadEndpointRights(
      Survey survey, Progress progress, List<Tree> workloads) throws IOException {
    String account =
        daemonSet(survey, workloads)
            .map(one -> one.at("spec", "template", "spec").text("serviceAccountName"))
            .orElse("speaker");
    try {
      String roles = "/apis/rbac.authorization.k8s.io/v1/clusterrole";
      return Optional.of(
          new DeadEndpointsCheck.Rights(
              survey.namespace(),
              account,
              policyBindings(survey),
              survey.cluster().list(roles + "s"),
              survey.cluster().list(roles + "bindings")));
    } catch (AccessException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      progress.note("not checked: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns empty if the API server does not support admission policies. */
  private static Optional<List<Tree>> policyBindings(Survey survey) throws AccessException {
    String path = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings";
    try {
      return Optional.of(survey.cluster().list(path));
    } catch (AccessException e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static List<Tree> list(Survey survey, Progress progress, String path) throws IOException {
    return list(survey, progress, path, Map.of());
  }

  /** Skips a forbidden list with a note, because the other checks are still useful. */
  private static List<Tree> list(
      Survey survey, Progress progress, String path, Map<String, String> query) throws IOException {
    try {
      return survey.cluster().list(path, query);
    } catch (AccessException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      progress.note("not checked: " + e.getMessage());
      return List.of();
    }
  }

  private void say(Trouble trouble) {
    say((trouble.error() ? "ERROR    " : "WARNING  ") + trouble.about() + ": " + trouble.reason());
    say("         Fix: " + trouble.fix());
  }

  private static Map<String, Object> row(Trouble trouble) {
    return Output.row(
        "severity", trouble.error() ? "error" : "warning",
        "about", trouble.about(),
        "reason", trouble.reason(),
        "fix", trouble.fix());
  }
}
