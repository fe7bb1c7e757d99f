package io.herald.kubernetes.writers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.herald.kubernetes.writers.ServiceStatus.Subject;
import io.herald.kubernetes.writers.ServiceStatusChange.Create;
import io.herald.kubernetes.writers.ServiceStatusChange.Delete;
import io.herald.kubernetes.writers.ServiceStatusChange.Patch;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ServiceStatusChangeTest {
  private static final ServiceStatus ON_N1 = status("web", "n1", "eth0");
  private static final ServiceStatus ON_N2 = status("web", "n2", "eth0");

  private static ServiceStatus status(String service, String node, String... links) {
    return new ServiceStatus(
        new Subject(new ServiceKey("default", service), node), new TreeSet<>(List.of(links)));
  }

  private static final String LABELS =
      """
      "metadata":{"name":"l2-x","labels":{"metallb.io/node":"n1",
        "metallb.io/service-name":"web","metallb.io/service-namespace":"default"}}
      """;

  private static ServiceStatusObject object(String json) {
    return ServiceStatusObject.read(
        ServiceStatusKind.L2, JsonParser.parseString(json).getAsJsonObject());
  }

  private static ServiceStatusObject saying(ServiceStatus status) {
    String patch = ServiceStatusObject.patch(ServiceStatusKind.L2, status).toString();
    return object("{" + LABELS + "," + patch.substring(1));
  }

  @Test
  void between_noExistingObjects_createsEach() {
    assertThat(ServiceStatusChange.between(Set.of(ON_N1), Map.of()))
        .containsExactly(new Create(ON_N1));
  }

  @Test
  void between_allUpToDate_changesNothing() {
    assertThat(ServiceStatusChange.between(Set.of(ON_N1), Map.of("l2-x", saying(ON_N1)))).isEmpty();
    ServiceStatus everywhere = status("web", "n1");
    assertThat(ServiceStatusChange.between(Set.of(everywhere), Map.of("l2-x", saying(everywhere))))
        .isEmpty();
  }

  @Test
  void between_serviceMoved_createsNewObjectBeforeDeletingOld() {
    assertThat(ServiceStatusChange.between(Set.of(ON_N2), Map.of("l2-x", saying(ON_N1))))
        .containsExactly(new Create(ON_N2), new Delete("l2-x"));
  }

  // The node of a status is immutable, so every patch of another node's object is rejected.

  @Test
  void bug2712_2938_objectOfAnotherNode_isReplacedAndNeverPatched() {
    ServiceStatusObject labelledForN1 = saying(ON_N2);
    assertThat(ServiceStatusChange.between(Set.of(ON_N1), Map.of("l2-x", labelledForN1)))
        .containsExactly(new Create(ON_N1), new Delete("l2-x"));
  }

  @Test
  void between_otherInterfaces_patchesTheSameObject() {
    ServiceStatus more = status("web", "n1", "eth0", "eth1");
    assertThat(ServiceStatusChange.between(Set.of(more), Map.of("l2-x", saying(ON_N1))))
        .containsExactly(new Patch("l2-x", more));
  }

  @Test
  void between_createdWithoutStatusYet_patchesInsteadOfCreatingAnother() {
    assertThat(
            ServiceStatusChange.between(Set.of(ON_N1), Map.of("l2-x", object("{" + LABELS + "}"))))
        .containsExactly(new Patch("l2-x", ON_N1));
  }

  @Test
  void between_duplicateObjects_alwaysKeepsTheSameOne() {
    assertThat(
            ServiceStatusChange.between(
                Set.of(ON_N1), Map.of("l2-b", saying(ON_N1), "l2-a", saying(ON_N1))))
        .containsExactly(new Delete("l2-b"));
  }

  @Test
  void between_leftByMetalLbForANodeOrServiceThatIsGone_deletes() {
    assertThat(ServiceStatusChange.between(Set.of(), Map.of("l2-x", object("{" + LABELS + "}"))))
        .containsExactly(new Delete("l2-x"));
  }

  @Test
  void between_unrelatedObject_isLeftAlone() {
    assertThat(
            ServiceStatusChange.between(
                Set.of(), Map.of("mine", object("{\"metadata\":{\"name\":\"mine\"}}"))))
        .isEmpty();
  }

  @Test
  void create_nodeNameTooLongForLabel_omitsLabel() {
    var created =
        ServiceStatusObject.create(
                ServiceStatusKind.L2, status("web", "n".repeat(64)).subject(), "herald-system")
            .toString();
    assertThat(created).doesNotContain("nnnn").contains("metallb.io/service-name", "l2-");
  }

  @Test
  void bgp_statusPatch_isReadBackUnchanged() {
    ServiceStatus toBoth = status("web", "n1", "router-a", "router-b");
    String patch = ServiceStatusObject.patch(ServiceStatusKind.BGP, toBoth).toString();

    assertThat(patch).contains("\"peers\":[\"router-a\",\"router-b\"]");
    assertThat(
            ServiceStatusObject.read(
                    ServiceStatusKind.BGP, JsonParser.parseString(patch).getAsJsonObject())
                .status())
        .contains(toBoth);
  }
}
