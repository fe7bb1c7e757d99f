package io.herald.lab.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.regex.Pattern;

/**
 * The product uses reflection only where {@code NativeMetadata} knows what to register for the
 * native executable.
 */
final class ReflectionRules {

  private static final Pattern REFLECTS =
      Pattern.compile(
          String.join(
              "|",
              "java\\.lang\\.Class\\.(forName|get(Declared)?(Field|Method|Constructor)|getRecordComp)",
              "java\\.lang\\.ClassLoader\\.loadClass",
              "java\\.lang\\.invoke\\.MethodHandles\\.",
              "java\\.lang\\.reflect\\.(Array|Proxy)\\.",
              "java\\.util\\.(ServiceLoader|ResourceBundle)\\.",
              "java\\.util\\.concurrent\\.atomic\\.\\w+FieldUpdater\\.",
              "akka\\.actor\\.(Reflective)?DynamicAccess\\.",
              "com\\.sun\\.jna\\.(Native\\.load|Structure\\.)",
              "com\\.google\\.gson\\.Gson(Builder)?\\.<init>",
              "io\\.kubernetes\\.client\\.openapi\\.JSON\\.createGson"));

  private ReflectionRules() {}

  @ArchTest
  static final ArchRule reflection_onlyInKnownClasses =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.herald.lab..")
          .and()
          .haveNameNotMatching(".*\\.(Records|RestrictedGson|SchemaCheck|ApiConnection)(\\$.*)?")
          .should()
          .accessTargetWhere(
              describe(
                  "the called method uses reflection, or creates an unrestricted Gson",
                  access ->
                      access instanceof JavaCodeUnitAccess
                          && REFLECTS.matcher(access.getTarget().getFullName()).lookingAt()))
          .because("the native executable finds only what NativeMetadata has registered");
}
