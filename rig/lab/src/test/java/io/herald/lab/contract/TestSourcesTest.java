package io.herald.lab.contract;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TestSourcesTest {
  private static final String SOURCE =
      """
      class FactTest {
        @Test
        void fact_isTrue_isATest() {}

        @ArchTest static final ArchRule rule_field_isATest = null;

        void helper_beforeATest_isNone() {}

        @Disabled("later")
        @Test
        void disabled_isNone() {}

        @DisabledOnOs(OS.LINUX)
        @ParameterizedTest
        void disabledSomewhere_isNone(String value) {}

        @Nested
        class Inner {
          void helper_inANestedClass_isNone() {}

          @org.junit.jupiter.api.Test
          void inANestedClass_isATest() {}
        }

        @Disabled
        @Nested
        class Off {
          @Test
          void inADisabledClass_isNone() {}
        }

        static class Plain {
          @Test
          void inAClassThatNobodyRuns_isNone() {}
        }
      }
      """;

  @Test
  void testsIn_source_returnsTheEnabledTests() {
    assertThat(TestSources.testsIn(SOURCE))
        .containsExactlyInAnyOrder(
            "fact_isTrue_isATest", "rule_field_isATest", "inANestedClass_isATest");
  }

  @Test
  void testsIn_disabledClass_returnsNone() {
    assertThat(TestSources.testsIn("@Disabled " + SOURCE)).isEmpty();
  }

  @Test
  void modulesOf_twoClassesWithTheSameName_returnsBothModules() {
    assertThat(new TestSources().modulesOf("ClaimsTest"))
        .containsExactlyInAnyOrder("lab", "announcer");
    assertThat(new TestSources().testsOf("announcer", "ClaimsTest"))
        .contains("ownerUnreachable_isStillSentTheClaim_thenGetsItsAddressBack");
    assertThat(new TestSources().testsOf("lab", "ClaimsTest"))
        .doesNotContain("ownerUnreachable_isStillSentTheClaim_thenGetsItsAddressBack");
  }
}
