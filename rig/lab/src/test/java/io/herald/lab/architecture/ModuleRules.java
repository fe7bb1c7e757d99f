package io.herald.lab.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.herald.actors.nodes.NodeFeed;
import io.herald.health.NodeFailureDetector;
import io.herald.model.nodes.NodeView;
import io.herald.speaker.SpeakerLauncher;

/**
 * The allowed dependencies between the modules, and from each module to external libraries and
 * systems.
 */
final class ModuleRules {

  private ModuleRules() {}

  /**
   * The allocator, announcer and kubernetes modules do not depend on each other, and no module
   * depends on a higher layer.
   */
  @ArchTest
  static final ArchRule arrows_pointOneWay =
      layeredArchitecture()
          .consideringOnlyDependenciesInAnyPackage("io.herald..")
          .layer("model")
          .definedBy("io.herald.model..")
          .layer("runtime")
          .definedBy("io.herald.runtime..")
          .layer("actors")
          .definedBy("io.herald.actors..")
          .layer("configuration")
          .definedBy("io.herald.configuration..")
          .layer("packets")
          .definedBy("io.herald.packets..")
          .layer("dynamic-pools")
          .definedBy("io.herald.dynamicpools..")
          .layer("placement")
          .definedBy("io.herald.placement..")
          .layer("allocator")
          .definedBy("io.herald.allocator..")
          .layer("health")
          .definedBy("io.herald.health..")
          .layer("announcer")
          .definedBy("io.herald.announcer..")
          .layer("bgp")
          .definedBy("io.herald.bgp..")
          .layer("datapath")
          .definedBy("io.herald.datapath..")
          .layer("kubernetes")
          .definedBy("io.herald.kubernetes..")
          .layer("cluster-bootstrap")
          .definedBy("io.herald.bootstrap..")
          .layer("cluster-view")
          .definedBy("io.herald.view..")
          .layer("speaker")
          .definedBy("io.herald.speaker..")
          .layer("commands")
          .definedBy("io.herald.commands..")
          .layer("lab")
          .definedBy("io.herald.lab..")
          .whereLayer("model")
          .mayNotAccessAnyLayer()
          .whereLayer("runtime")
          .mayNotAccessAnyLayer()
          .whereLayer("actors")
          .mayOnlyAccessLayers("model")
          .whereLayer("configuration")
          .mayOnlyAccessLayers("model")
          .whereLayer("packets")
          .mayOnlyAccessLayers("model", "runtime")
          .whereLayer("dynamic-pools")
          .mayOnlyAccessLayers("model", "runtime", "actors")
          .whereLayer("placement")
          .mayOnlyAccessLayers("model")
          .whereLayer("allocator")
          .mayOnlyAccessLayers("model", "runtime", "actors", "dynamic-pools", "placement")
          .whereLayer("health")
          .mayOnlyAccessLayers("model", "runtime", "actors")
          .whereLayer("announcer")
          .mayOnlyAccessLayers("model", "runtime", "actors", "health", "packets")
          .whereLayer("bgp")
          .mayOnlyAccessLayers("model", "runtime", "actors")
          .whereLayer("datapath")
          .mayOnlyAccessLayers("model", "runtime")
          .whereLayer("kubernetes")
          .mayOnlyAccessLayers("model", "runtime", "configuration")
          .whereLayer("cluster-bootstrap")
          .mayOnlyAccessLayers(
              "model", "runtime", "actors", "dynamic-pools", "health", "kubernetes")
          .whereLayer("cluster-view")
          .mayOnlyAccessLayers("model", "runtime", "allocator", "bgp", "kubernetes")
          .whereLayer("speaker")
          .mayOnlyBeAccessedByLayers("commands", "lab")
          .whereLayer("commands")
          .mayOnlyBeAccessedByLayers("lab")
          .ensureAllClassesAreContainedInArchitecture();

  /**
   * The commands launch a speaker, check its settings and set up logging, and need nothing else.
   */
  @ArchTest
  static final ArchRule commands_knowNoInternalsOfTheSpeaker =
      noClasses()
          .that()
          .resideInAPackage("io.herald.commands..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("io.herald.speaker..")
                  .and(
                      resideOutsideOfPackages(
                          "io.herald.speaker.settings", "io.herald.speaker.logs"))
                  .and(not(type(SpeakerLauncher.class))));

  /** The lab is test infrastructure, so it may use any library. */
  private static final String LAB = "io.herald.lab..";

  /** {@code SchemaCheck} opens no connection, but takes its schemas from the library's classes. */
  @ArchTest
  static final ArchRule kubernetesClient_onlyWhereConnectionsAreOpened =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.herald.kubernetes..", "io.herald.commands.access", LAB)
          .and()
          .haveNameNotMatching("io.herald.commands.documents.SchemaCheck.*")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.kubernetes..", "okhttp3", "okhttp3.internal..");

  /** Gson reads and writes JSON. Akka includes another JSON library for its own use. */
  @ArchTest
  static final ArchRule json_hasOneLibrary =
      noClasses().should().dependOnClassesThat().resideInAPackage("spray.json..");

  @ArchTest
  static final ArchRule packetCapture_onlyOnTheWire =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.herald.announcer.wire..", "io.herald.packets.capture..", LAB)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.pcap4j..");

  /**
   * Frame handling, the packet I/O and peer liveness keep running while actor systems stop and
   * start.
   */
  @ArchTest
  static final ArchRule whatOutlivesActorSystems_knowsNoAkka =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.herald.announcer.arpndp..",
              "io.herald.announcer.wire..",
              "io.herald.health.heartbeat..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("akka..");

  /** These modules use only plain threads and callbacks, and their POMs do not depend on Akka. */
  @ArchTest
  static final ArchRule modulesWithoutActors_doNotUseAkka =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.herald.model..",
              "io.herald.runtime..",
              "io.herald.configuration..",
              "io.herald.packets..",
              "io.herald.placement..",
              "io.herald.datapath..",
              "io.herald.kubernetes..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("akka..");

  /** These libraries would cost memory on every node. */
  @ArchTest
  static final ArchRule speaker_carriesNoHeavyLibraries =
      noClasses()
          .that(not(resideInAPackage(LAB)))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "com.fasterxml.jackson..", "org.bouncycastle..", "com.google.common..");

  /** Java can call what Akka declares private in Scala, so the compiler does not check this. */
  @ArchTest
  static final ArchRule akkaInternals_onlyInOnePackage =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.herald.bootstrap.internals")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "akka\\..*\\.((impl|internal)\\..*|ActorCell|ClusterReadView|Reachability)");

  @ArchTest
  static final ArchRule nodeView_hasOneWriter =
      noClasses()
          .that()
          .doNotBelongToAnyOf(NodeFailureDetector.class)
          .should()
          .callMethod(NodeFeed.class, "publish", NodeView.class);

  /** The generated message classes are named after the types that they carry. */
  @ArchTest
  static void productClasses_haveUniqueNames(JavaClasses all) {
    assertThat(
            all.that(resideOutsideOfPackages(LAB)).stream()
                .filter(JavaClass::isTopLevelClass)
                .filter(type -> !type.getPackageName().endsWith(".proto"))
                .map(JavaClass::getSimpleName)
                .filter(name -> !name.equals("package-info")))
        .doesNotHaveDuplicates();
  }
}
