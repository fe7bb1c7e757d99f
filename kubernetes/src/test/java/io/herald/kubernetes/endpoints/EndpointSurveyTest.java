package io.herald.kubernetes.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointSurveyTest {

  private static final String DEAD = "dead";

  /**
   * An endpoint written as {@code POD@NODE}. A trailing "-" marks one that accepts no connections.
   */
  private static String endpoint(String text) {
    boolean ready = !text.endsWith("-");
    String[] parts = text.replace("-", "").split("@", -1);
    return """
        {"nodeName": "%s", "conditions": {"ready": %s, "serving": %s, "terminating": false},
         "targetRef": {"kind": "Pod", "namespace": "default", "name": "%s", "uid": "uid-%s"}}
        """
        .formatted(parts[1], ready, ready, parts[0], parts[0]);
  }

  static String slice(String service, int port, String... endpoints) {
    return """
        {"metadata": {"namespace": "default", "labels": {"kubernetes.io/service-name": "%s"}},
         "ports": [{"port": %d}], "endpoints": [%s]}
        """
        .formatted(
            service,
            port,
            String.join(",", Arrays.stream(endpoints).map(EndpointSurveyTest::endpoint).toList()));
  }

  private static EndpointSurvey survey(String... slices) {
    EndpointSurvey survey = new EndpointSurvey(DEAD);
    for (String slice : slices) {
      survey.add(JsonParser.parseString(slice).getAsJsonObject());
    }
    return survey;
  }

  private static List<String> names(List<ObjectRef> pods) {
    return pods.stream().map(ObjectRef::name).toList();
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: endpoints of Service web, other silent nodes, pods that may be withdrawn.
    "a@dead b@one, '', a",
    "a@dead c@dead b@one, '', a c",
    // The last endpoints stay, however many there are.
    "a@dead, '', ''",
    "a@dead c@dead, '', ''",
    // An endpoint that is also on a silent node, or accepts no connections, does not count as a
    // remaining endpoint.
    "a@dead b@one, one, ''",
    "a@dead b@one c@two, one, a",
    "a@dead b@one-, '', ''",
    // Kubernetes has already marked the endpoint as not ready.
    "a@dead- b@one, '', ''",
    // An endpoint without a node, as in manually written slices, is assumed to be alive.
    "a@dead b@, '', a"
  })
  void expendable_leavesEachServiceAnEndpoint(String endpoints, String silent, String expected) {
    EndpointSurvey survey = survey(slice("web", 80, endpoints.split(" ", -1)));
    Set<String> nodes = silent.isEmpty() ? Set.of(DEAD) : Set.of(DEAD, silent);
    List<String> pods = names(survey.expendable(nodes, Set.of()));
    assertThat(String.join(" ", pods)).isEqualTo(expected);
  }

  @Test
  void expendable_podOfTwoServices_staysWhereOneHasNoOther() {
    EndpointSurvey survey =
        survey(slice("web", 80, "a@dead", "b@one"), slice("admin", 81, "a@dead"));
    assertThat(survey.expendable(Set.of(DEAD), Set.of())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the pod's own DNS name, its other Service, whether it is withdrawn, whether it is
    // counted at all.
    "'', '', false, 0",
    "etcd-0, '', false, 0",
    // Monitoring adds headless Services for pods such as CoreDNS.
    "'', internal, true, 1",
    "kafka-0, internal, false, 1",
    "minio-0, announced, true, 1"
  })
  void expendable_podOfAHeadlessService(String hostname, String other, boolean goes, int size) {
    String headless =
        slice("peers", 80, "a@dead", "b@one")
            .replace("\"labels\": {", "\"labels\": {\"service.kubernetes.io/headless\": \"\", ")
            .replace("\"nodeName\"", "\"hostname\": \"" + hostname + "\", \"nodeName\"");
    EndpointSurvey survey = survey(headless, slice(other, 80, "a@dead", "b@one"));

    assertThat(survey.expendable(Set.of(DEAD), Set.of(new ServiceKey("default", "announced"))))
        .hasSize(goes ? 1 : 0);
    assertThat(survey.size()).isEqualTo(size);
  }

  @Test
  void expendable_otherSliceOfTheService_counts() {
    EndpointSurvey survey = survey(slice("web", 80, "a@dead"), slice("web", 80, "b@one"));
    assertThat(names(survey.expendable(Set.of(DEAD), Set.of()))).containsExactly("a");
  }

  @Test
  void expendable_announcedFirst_thenDns() {
    EndpointSurvey survey =
        survey(
            slice("batch", 80, "a@dead", "x@one"),
            slice("dns", 53, "b@dead", "x@one"),
            slice("web", 80, "c@dead", "x@one"));
    Set<ServiceKey> announced = Set.of(new ServiceKey("default", "web"));
    assertThat(names(survey.expendable(Set.of(DEAD), announced))).containsExactly("c", "b", "a");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a job without the port  | null                              | false
          another port only       | [{"name": "admin", "port": 9000}] | false
          another target port     | [{"port": 8080}]                  | true
          """)
  void expendable_needsAnotherPodWithTheSamePorts(String what, String ports, boolean marked) {
    String other = slice("web", 80, "b@one").replace("[{\"port\": 80}]", ports);

    EndpointSurvey survey = survey(slice("web", 80, "a@dead"), other);

    assertThat(survey.expendable(Set.of(DEAD), Set.of())).hasSize(marked ? 1 : 0);
  }

  @Test
  void add_endpointWithoutAPodOrService_isSkipped() {
    EndpointSurvey survey =
        survey(
            "{\"metadata\": {\"namespace\": \"default\"}, \"endpoints\": []}",
            """
            {"metadata": {"namespace": "default", "labels": {"kubernetes.io/service-name": "vm"}},
             "endpoints": [{"addresses": ["10.0.0.1"], "nodeName": "dead"}]}
            """);
    assertThat(survey.size()).isZero();
    assertThat(survey.unready()).isEmpty();
  }

  @Test
  void namespaceWithTooManyEndpoints_isLeftOut_andOthersAreNot() {
    EndpointSurvey survey =
        survey(
            slice("web", 80, "a@dead", "b@one"),
            slice("web", 80, "c@dead", "d@one").replace("default", "flood"));
    for (int i = 0; i < 50; i++) {
      String prefix = "forged" + i;
      String[] pods =
          IntStream.range(0, 100).mapToObj(n -> prefix + "x" + n + "@dead").toArray(String[]::new);
      survey.add(
          JsonParser.parseString(slice("web", 80, pods).replace("default", "flood"))
              .getAsJsonObject());
    }

    assertThat(names(survey.expendable(Set.of(DEAD), Set.of()))).containsExactly("a");
  }
}
