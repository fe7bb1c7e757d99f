package io.herald.commands.documents;

import com.google.gson.JsonPrimitive;
import io.herald.configuration.BgpExtras;
import io.herald.configuration.CustomResourceReader;
import io.herald.configuration.LabelSyntax;
import io.herald.configuration.Spelling;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the mistakes for which the API server would reject a document or Herald would ignore it,
 * such as a wrong namespace, an unknown kind or version, or a misspelled key or annotation. The
 * readers in {@code io.herald.configuration} validate the configuration itself.
 */
public final class DocumentProblems {

  private static final List<String> KEYS =
      List.of("apiVersion", "kind", "metadata", "spec", "status");

  /** The kinds of Kubernetes' core API group, whose {@code apiVersion} is {@code v1}. */
  private static final Set<String> CORE =
      Set.of(
          "ConfigMap",
          "Endpoints",
          "Event",
          "LimitRange",
          "Namespace",
          "Node",
          "PersistentVolume",
          "PersistentVolumeClaim",
          "Pod",
          "PodTemplate",
          "ReplicationController",
          "ResourceQuota",
          "Secret",
          "Service",
          "ServiceAccount");

  private static final String GROUP = "metallb.io";

  /** Matches a valid object name (RFC 1123). */
  private static final Pattern NAME =
      Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");

  private final String namespace;
  private final String configMap;
  private final List<ConfigurationProblem> problems = new ArrayList<>();

  private DocumentProblems(String namespace, String configMap) {
    this.namespace = namespace;
    this.configMap = configMap;
  }

  /**
   * Returns the problems of all documents, in the order of the documents.
   *
   * @param namespace the namespace in which Herald reads its configuration
   * @param configMap the name of MetalLB's v0.9 ConfigMap
   */
  public static List<ConfigurationProblem> of(
      Documents documents, String namespace, String configMap) {
    DocumentProblems found = new DocumentProblems(namespace, configMap);
    for (Document document : documents.all()) {
      found.check(document);
      for (ConfigurationProblem gateway : MisplacedGateways.of(document)) {
        // A gateway annotation is misplaced or misspelled, so drop any other warning about the same
        // key. ServiceProblems may have mistaken that key for a misspelled Service annotation.
        found.problems.removeIf(
            guess ->
                !guess.isError()
                    && guess.object().equals(gateway.object())
                    && guess.field().equals(gateway.field()));
        found.problems.add(gateway);
      }
    }
    return List.copyOf(found.problems);
  }

  /**
   * Returns whether the document comes from a file and an API server would reject it, because it
   * has no name, an unknown field or a value of the wrong type.
   */
  static boolean isRefused(Document document) {
    return document.asWritten()
        && (document.name().isEmpty() || !SchemaCheck.violations(document).isEmpty());
  }

  private void check(Document document) {
    String kind = document.kind();
    if (kind.isEmpty()) {
      add(document, "kind", "is missing", "give kind and apiVersion");
    } else if (document.apiVersion().isEmpty()) {
      add(document, "apiVersion", "is missing", "give one, such as " + preferredVersion(kind));
    } else if (Documents.isResource(document.apiVersion(), kind)) {
      checkKind(document);
      checkNamespace(document);
      checkKeys(document);
      if (document.asWritten()) {
        ResourceLimits.violations(document)
            .forEach(flaw -> add(document, flaw.field(), flaw.message(), flaw.fix()));
      }
    } else if (document.apiVersion().equals("v1") && !CORE.contains(kind)) {
      checkCoreKind(document, kind);
    } else if (document.apiVersion().equals("v1") && kind.equals("Service")) {
      problems.addAll(ServiceProblems.of(document));
    } else if (document.apiVersion().equals("v1") && kind.equals("ConfigMap")) {
      checkConfigMap(document);
      if (document.name().equals(BgpExtras.NAME)) {
        String extras = Json.text(document.content(), "data", BgpExtras.KEY);
        BgpExtras.warning(document.ref(), extras).ifPresent(problems::add);
      }
    } else {
      checkGroup(document, kind);
    }
    if (document.asWritten()) {
      for (SchemaCheck.Violation flaw : SchemaCheck.violations(document)) {
        add(document, flaw.field(), flaw.message(), flaw.fix());
      }
      checkName(document);
    }
  }

  private void checkCoreKind(Document document, String kind) {
    List<String> knownKinds = CustomResourceReader.kinds();
    Optional<String> suggestion =
        Spelling.similar(kind, Stream.concat(CORE.stream(), knownKinds.stream()).toList());
    if (suggestion.filter(knownKinds::contains).isPresent()) {
      add(
          document,
          "apiVersion",
          "is not that of " + suggestion.get(),
          "give " + preferredVersion(suggestion.get()));
    } else {
      add(
          document,
          "kind",
          "\"" + kind + "\" is not a kind of v1",
          suggestion.map("write "::concat).orElse("correct it, or give its apiVersion"));
    }
  }

  /**
   * Reports an API group that is a misspelling of {@code metallb.io}. Both the group and the kind
   * must resemble Herald's, because unrelated groups may have kinds with the same names.
   */
  private void checkGroup(Document document, String kind) {
    String group = document.apiVersion().replaceAll("/.*", "");
    if (!group.equals(GROUP)
        && Spelling.similar(kind, CustomResourceReader.kinds()).isPresent()
        && Spelling.similar(group, List.of(GROUP)).isPresent()) {
      String suggestion = Spelling.nearest(kind, CustomResourceReader.kinds());
      add(
          document,
          "apiVersion",
          "\"" + group + "\" is not an API group",
          "write " + preferredVersion(suggestion));
    }
  }

  /**
   * Reports a ConfigMap that is meant for Herald but has the wrong name or namespace. A ConfigMap
   * counts as Herald's if its key {@code config} contains {@code address-pools}, because other
   * programs use that key too.
   */
  private void checkConfigMap(Document document) {
    boolean isMeantForUs =
        document.asWritten()
            && Documents.configMap(document).text().orElse("").contains("address-pools");
    if (isMeantForUs && !document.name().equals(configMap)) {
      add(
          document,
          "metadata.name",
          "Herald reads the ConfigMap \"" + configMap + "\" only",
          "rename this ConfigMap, or give its name to the speakers in HERALD_SERVICES_CONFIG_MAP and to this command with --config");
    } else if (isMeantForUs) {
      checkNamespace(document);
    }
  }

  private void checkName(Document document) {
    String kind = document.kind();
    boolean isRead =
        CustomResourceReader.reads(document.ref())
            || (document.apiVersion().equals("v1")
                && Set.of("ConfigMap", "Service").contains(kind));
    if (!isRead) {
      return;
    }
    boolean hasMetadata = !(document.content().get("metadata") instanceof JsonPrimitive);
    if (document.name().isEmpty() && hasMetadata) {
      add(document, "metadata.name", "is missing", "give it a name");
    }
    for (String field : List.of("name", "namespace")) {
      String name = Json.text(document.metadata(), field);
      boolean mayHaveDots = field.equals("name") && !kind.equals("Service");
      boolean isName =
          mayHaveDots ? name.length() <= 253 && NAME.matcher(name).matches() : isDnsLabel(name);
      if (!name.isEmpty() && !isName) {
        add(
            document,
            "metadata." + field,
            "\"" + name + "\" is not a valid object name",
            "use only the letters a to z, digits and -, at most " + (mayHaveDots ? 253 : 63));
      } else if (field.equals("name") && kind.equals("Service") && name.matches("[0-9].*")) {
        problems.add(
            ConfigurationProblem.warning(
                document.ref(),
                "metadata.name",
                "\""
                    + name
                    + "\" begins with a digit, which Kubernetes before 1.36 refuses by default",
                "for an older cluster, begin it with a letter"));
      }
    }
    checkLabels(document);
  }

  /**
   * Returns whether the name is a DNS label (RFC 1123), as the API server requires of the name of a
   * namespace, a Service or a port.
   */
  public static boolean isDnsLabel(String name) {
    return name.length() <= 63 && !name.contains(".") && NAME.matcher(name).matches();
  }

  private void checkLabels(Document document) {
    String form = "up to 63 letters, digits, '-', '_' and '.'";
    String keyFix = "use " + form + ", with an optional DNS prefix and /";
    new TreeMap<>(Json.map(document.metadata(), "labels"))
        .forEach(
            (key, value) -> {
              if (!LabelSyntax.isKey(key)) {
                add(document, "metadata.labels." + key, "is not a valid label key", keyFix);
              } else if (!LabelSyntax.isValue(value)) {
                add(
                    document,
                    "metadata.labels." + key,
                    "\"" + value + "\" is not a valid label value",
                    "use " + form);
              }
            });
    for (String key : Json.child(document.metadata(), "annotations").keySet()) {
      // Check the annotation key as a label key in lower case. Their syntax is the same, except
      // that an annotation key may have capitals in its prefix.
      if (!LabelSyntax.isKey(key.toLowerCase(Locale.ROOT))) {
        add(document, "metadata.annotations." + key, "is not a valid annotation key", keyFix);
      }
    }
  }

  private static String preferredVersion(String kind) {
    List<String> versions = CustomResourceReader.versions(kind);
    return versions.isEmpty() ? "v1" : versions.get(versions.size() - 1);
  }

  private void checkKind(Document document) {
    ObjectRef object = document.ref();
    List<String> versions = CustomResourceReader.versions(object.kind());
    if (object.kind().equals("AddressPool")) {
      boolean isBgp = Json.text(document.content(), "spec", "protocol").equals("bgp");
      add(
          document,
          "kind",
          "AddressPool is MetalLB's former kind of pool, which Herald does not read",
          "write an IPAddressPool of %s, and replace %s that names the pool"
              .formatted(
                  preferredVersion("IPAddressPool"),
                  isBgp
                      ? "spec.protocol and spec.bgpAdvertisements with a BGPAdvertisement"
                      : "spec.protocol with an L2Advertisement"));
    } else if (versions.isEmpty()) {
      add(
          document,
          "kind",
          "\"" + object.kind() + "\" is not a kind of group metallb.io",
          Spelling.similar(object.kind(), CustomResourceReader.kinds())
              .map("write "::concat)
              .orElse("give one of " + String.join(", ", CustomResourceReader.kinds())));
    } else if (!CustomResourceReader.reads(object)) {
      add(
          document,
          "apiVersion",
          "there is no version \"" + object.apiVersion() + "\" of this kind",
          "give " + String.join(" or ", versions));
    }
  }

  /**
   * Reports a configuration object outside Herald's namespace. In a file this is an error. In a
   * running cluster it is only a warning, because the object may belong to another program, such as
   * MetalLB.
   */
  private void checkNamespace(Document document) {
    if (!document.namespace().equals(namespace)) {
      String message = "Herald reads namespace " + namespace + " only";
      String fix =
          "create it in namespace " + namespace + ", or give the right one with --namespace";
      problems.add(
          document.asWritten()
              ? new ConfigurationProblem(document.ref(), "metadata.namespace", message, fix)
              : ConfigurationProblem.warning(document.ref(), "metadata.namespace", message, fix));
    }
  }

  private void checkKeys(Document document) {
    for (String key : document.content().keySet()) {
      if (document.asWritten() && !KEYS.contains(key)) {
        add(
            document,
            key,
            "unknown key \"" + key + "\"",
            "known keys here: " + String.join(", ", KEYS));
      }
    }
  }

  private void add(Document document, String field, String message, String fix) {
    problems.add(new ConfigurationProblem(document.ref(), field, message, fix));
  }
}
