package io.herald.lab.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeView;
import io.herald.health.HealthMonitor;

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
          .layer("actors")
          .definedBy("io.herald.actors..")
          .layer("allocator")
          .definedBy("io.herald.allocator..")
          .layer("pools")
          .definedBy("io.herald.pools..")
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
          .layer("commands")
          .definedBy("io.herald.commands..")
          .layer("lab")
          .definedBy("io.herald.lab..")
          .whereLayer("actors")
          .mayNotAccessAnyLayer()
          .whereLayer("pools")
          .mayOnlyAccessLayers("actors")
          .whereLayer("allocator")
          .mayOnlyAccessLayers("actors", "pools")
          .whereLayer("health")
          .mayOnlyAccessLayers("actors")
          .whereLayer("announcer")
          .mayOnlyAccessLayers("actors", "health")
          .whereLayer("bgp")
          .mayOnlyAccessLayers("actors")
          .whereLayer("datapath")
          .mayOnlyAccessLayers("actors")
          .whereLayer("kubernetes")
          .mayOnlyAccessLayers("actors")
          .whereLayer("cluster-bootstrap")
          .mayOnlyAccessLayers(
              "actors",
              "allocator",
              "announcer",
              "bgp",
              "datapath",
              "health",
              "kubernetes",
              "pools")
          .whereLayer("commands")
          .mayOnlyBeAccessedByLayers("lab")
          .ensureAllClassesAreContainedInArchitecture();

  /** The lab is test infrastructure, so it may use any library. */
  private static final String LAB = "io.herald.lab..";

  @ArchTest
  static final ArchRule kubernetesClient_onlyInKubernetes =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.herald.kubernetes..", LAB)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.kubernetes..", "okhttp3..");

  /** Gson reads and writes JSON. Akka includes another JSON library for its own use. */
  @ArchTest
  static final ArchRule json_hasOneLibrary =
      noClasses().should().dependOnClassesThat().resideInAPackage("spray.json..");

  @ArchTest
  static final ArchRule packetCapture_onlyOnTheWire =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.herald.announcer.wire..", LAB)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.pcap4j..");

  /** Frame handling, the wire and peer liveness keep running while actor systems stop and start. */
  @ArchTest
  static final ArchRule whatOutlivesActorSystems_knowsNoAkka =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.herald.announcer.frame..",
              "io.herald.announcer.wire..",
              "io.herald.health.hello..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("akka..");

  /** The kubernetes module uses only plain threads and callbacks. */
  @ArchTest
  static final ArchRule kubernetes_knowsNoAkka =
      noClasses()
          .that()
          .resideInAPackage("io.herald.kubernetes..")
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
          .doNotBelongToAnyOf(HealthMonitor.class)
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
