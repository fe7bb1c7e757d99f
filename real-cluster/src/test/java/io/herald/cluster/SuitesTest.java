package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.suite.api.SelectClasses;

/** The build runs the suites, so a class that is in none of them would never run. */
@Tag("io")
class SuitesTest {
  @Test
  void everyAcceptanceTest_isInASuite() {
    var all =
        ReflectionSupport.findAllClassesInPackage(
            getClass().getPackageName(),
            any -> true,
            name -> name.endsWith("IT") && !name.contains(".conformance."));

    assertThat(
            Stream.of(TrafficSuite.class, InstallationSuite.class, ApiServerSuite.class)
                .<Class<?>>flatMap(
                    suite -> Stream.of(suite.getAnnotation(SelectClasses.class).value())))
        .hasSameElementsAs(all);
  }
}
