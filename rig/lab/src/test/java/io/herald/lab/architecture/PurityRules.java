package io.herald.lab.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasModifiers.Predicates.modifier;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.GeneralCodingRules.NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.GeneralCodingRules.NO_CLASSES_SHOULD_USE_JAVA_UTIL_LOGGING;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Set;

/**
 * Decision logic uses no actors, clocks, threads or I/O, and network messages are serialized
 * explicitly.
 */
final class PurityRules {

  private PurityRules() {}

  private static final String MODEL = "io.herald.model..";

  private static final String[] DECISIONS = {
    "io.herald.model.config..",
    "io.herald.model.meta..",
    "io.herald.model.net..",
    "io.herald.model.sessions..",
    "io.herald.model.snapshot..",
    "io.herald.allocator.allocation..",
    "io.herald.placement..",
    "io.herald.health.forwarding..",
    "io.herald.packets.frame..",
    "io.herald.health.liveness..",
    "io.herald.health.deadnodes.verdict..",
    "io.herald.announcer.takeover..",
    "io.herald.datapath.*.*..",
    "io.herald.dynamicpools.dhcp..",
    "io.herald.dynamicpools.prefix..",
    "io.herald.dynamicpools.tracking..",
  };

  /**
   * All of java.net except the plain value types, which are needed to convert addresses to and from
   * the JDK's types.
   */
  private static final DescribedPredicate<JavaClass> OPENS_CONNECTIONS =
      resideInAPackage("java.net..")
          .and(not(assignableTo(InetAddress.class)))
          .and(not(assignableTo(UnknownHostException.class)))
          .as("open connections");

  /** Matches method references such as {@code System::nanoTime} as well as calls. */
  private static final DescribedPredicate<JavaAccess<?>> READS_THE_CLOCK =
      DescribedPredicate.describe(
          "reads the clock",
          access ->
              Set.of(
                      "java.lang.System.nanoTime()",
                      "java.lang.System.currentTimeMillis()",
                      "java.time.Instant.now()")
                  .contains(access.getTarget().getFullName()));

  @ArchTest
  static final ArchRule decisions_knowNoActorsNorIo =
      noClasses()
          .that()
          .resideInAnyPackage(DECISIONS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "akka..",
              "io.kubernetes..",
              "org.pcap4j..",
              "org.slf4j..",
              "java.io..",
              "java.nio.channels..",
              "java.nio.file..")
          .orShould()
          .dependOnClassesThat(OPENS_CONNECTIONS);

  @ArchTest
  static final ArchRule decisions_startNoThreads =
      noClasses()
          .that()
          .resideInAnyPackage(DECISIONS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("java.util.concurrent..")
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Thread.class);

  /**
   * No public type of the model can be changed. Package-private classes may have variables, because
   * they only hold the intermediate results of one call.
   */
  @ArchTest
  static final ArchRule model_hasOnlyFinalFields =
      fields()
          .that()
          .areDeclaredInClassesThat(resideInAPackage(MODEL).and(modifier(JavaModifier.PUBLIC)))
          .should()
          .beFinal();

  /**
   * An instance method without a result could only change a collection in a final field. Interfaces
   * may have such methods, because other modules implement them.
   */
  @ArchTest
  static final ArchRule model_hasNoMutators =
      noMethods()
          .that()
          .areDeclaredInClassesThat(resideInAPackage(MODEL).and(modifier(JavaModifier.PUBLIC)))
          .and()
          .areNotStatic()
          .and()
          .areNotPrivate()
          .and()
          .areDeclaredInClassesThat()
          .areNotInterfaces()
          .should()
          .haveRawReturnType(void.class);

  /** {@code Interner} is the exception, because its cache changes no result. */
  @ArchTest
  static final ArchRule model_needsNoLocks =
      noMethods()
          .that()
          .areDeclaredInClassesThat(resideInAPackage(MODEL).and(not(simpleName("Interner"))))
          .should()
          .haveModifier(JavaModifier.SYNCHRONIZED);

  @ArchTest
  static final ArchRule model_usesNoThreads =
      noClasses()
          .that()
          .resideInAPackage(MODEL)
          .and()
          .areNotInterfaces()
          .should()
          .dependOnClassesThat()
          .resideInAPackage("java.util.concurrent..")
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Thread.class);

  /**
   * In the datapath module, each subject's package does the I/O. Its subpackages hold either the
   * nftables text or the decisions.
   */
  @ArchTest
  static final ArchRule datapathDecisions_knowNoNftablesText =
      noClasses()
          .that()
          .resideInAPackage("io.herald.datapath.*.*..")
          .and()
          .resideOutsideOfPackage("..script..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.herald.datapath..script..");

  /** The time is passed as an argument, so that tests can control it. */
  @ArchTest
  static final ArchRule decisions_readNoClock =
      noClasses()
          .that()
          .resideInAnyPackage(DECISIONS)
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now");

  /** The simulation runs the cores of the actors, and what they use, in virtual time. */
  @ArchTest
  static final ArchRule cores_readNoClock =
      noClasses()
          .that()
          .haveNameMatching(
              "io\\.herald\\..*\\.(\\w+Core|AddressBookKeeper|AllocatorInputs|AllocatorReporter|PassRunner|PassSchedule|ServiceReconciler|SnapshotWatch|HealthTracker|LanCheck|KernelProber|PodMarker|SpeakerlessRounds|VerdictExchange|Voter)(\\$.*)?")
          .should()
          .accessTargetWhere(READS_THE_CLOCK);

  /** Only commands write to a terminal. Other code logs. */
  @ArchTest
  static void speaker_writesNothingToStandardStreams(JavaClasses all) {
    NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS.check(
        all.that(resideOutsideOfPackages("io.herald.lab..", "io.herald.commands..")));
  }

  @ArchTest static final ArchRule logs_goThroughSlf4j = NO_CLASSES_SHOULD_USE_JAVA_UTIL_LOGGING;

  @ArchTest
  static final ArchRule javaSerialization_unused =
      noClasses()
          .should()
          .dependOnClassesThat()
          .areAssignableTo(ObjectInputStream.class)
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(ObjectOutputStream.class);

  /** A Serializable message could bypass its intended serializer. */
  @ArchTest
  static final ArchRule messages_areNotSerializable =
      classes()
          .that()
          .resideInAnyPackage(
              "io.herald.actors.protocol..", "io.herald.model.plan..", "io.herald.model.report..")
          .and()
          .areNotEnums()
          .should()
          .notBeAssignableTo(Serializable.class);
}
