package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.suite.api.SelectClasses;

/** The build runs the suites, so a class that is in none of them would never run. */
@Tag("io")
class SuitesTest {
  private final List<Class<?>> all =
      ReflectionSupport.findAllClassesInPackage(
          getClass().getPackageName(),
          any -> true,
          name -> name.endsWith("IT") && !name.contains(".conformance."));

  @Test
  void everyAcceptanceTest_isInASuite() {
    assertThat(
            Stream.of(TrafficSuite.class, InstallationSuite.class, ApiServerSuite.class)
                .flatMap(SuitesTest::classes))
        .hasSameElementsAs(all);
  }

  @Test
  void gate_selectsTheClassesWithItsTag() {
    assertThat(classes(Gate.class))
        .hasSameElementsAs(all.stream().filter(SuitesTest::hasGateTag).toList());
  }

  private static boolean hasGateTag(Class<?> test) {
    return Stream.<AnnotatedElement>concat(Stream.of(test), Stream.of(test.getDeclaredMethods()))
        .flatMap(element -> Stream.of(element.getAnnotationsByType(Tag.class)))
        .anyMatch(tag -> tag.value().equals("gate"));
  }

  private static Stream<Class<?>> classes(Class<?> suite) {
    return Stream.of(suite.getAnnotation(SelectClasses.class).value());
  }
}
