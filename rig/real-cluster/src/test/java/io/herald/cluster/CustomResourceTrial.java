package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.network.ProgramResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks how an API server responds to valid and invalid custom resources. */
record CustomResourceTrial(RealCluster cluster) {
  /** Asserts that every object in {@code accepted.yaml} is accepted. */
  void areAccepted() {
    var cases = CustomResourceCase.accepted();
    var objects = new ArrayList<ObjectNode>();
    for (int i = 0; i < cases.size(); i++) {
      objects.add(cases.get(i).named("good-" + i));
    }
    apply(objects);
  }

  /**
   * Asserts that every object in {@code refused.yaml} is rejected with its field and message. One
   * run is enough, because kubectl continues after an error and prints one for each object.
   */
  void areRefused() {
    var cases = CustomResourceCase.refused();
    var before = new ArrayList<ObjectNode>();
    var objects = new ArrayList<ObjectNode>();
    for (int i = 0; i < cases.size(); i++) {
      var name = "bad-" + i + "-x";
      cases.get(i).before().ifPresent(object -> before.add(CustomResourceCase.named(object, name)));
      objects.add(cases.get(i).named(name));
    }
    apply(before);

    var refused = tryToApply(objects);

    assertThat(refused.succeeded()).isFalse();
    for (int i = 0; i < cases.size(); i++) {
      var expected = cases.get(i);
      assertThat(errorOf(refused.output(), "bad-" + i + "-x"))
          .as("%s", expected)
          .isNotEmpty()
          .anySatisfy(
              line ->
                  assertThat(line.toLowerCase(Locale.ROOT))
                      .contains(expected.field().toLowerCase(Locale.ROOT))
                      .contains(expected.message().toLowerCase(Locale.ROOT)));
    }
  }

  /** The lines of the error about one object. */
  private static List<String> errorOf(String output, String name) {
    return Stream.of(Pattern.compile("(?m)^(?=The |Error )").split(output))
        .filter(error -> error.contains('"' + name + '"'))
        .flatMap(String::lines)
        .toList();
  }

  void apply(List<ObjectNode> objects) {
    tryToApply(objects).orThrow("kubectl apply");
  }

  /**
   * Applies the objects as separate documents in JSON, which is also valid YAML. For a List,
   * kubectl checks the schemas itself and stops at the first error.
   */
  ProgramResult tryToApply(List<ObjectNode> objects) {
    var text = new StringBuilder();
    objects.forEach(object -> text.append("---\n").append(object).append('\n'));
    return cluster.kubectlWithInput(text.toString(), "apply", "-f", "-");
  }
}
