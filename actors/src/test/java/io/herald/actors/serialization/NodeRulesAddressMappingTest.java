package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.serialization.proto.ServedPart;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.table.Table;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeRulesAddressMappingTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void udpSessions_areReadAsWritten(boolean udpSessions) {
    var port =
        new NodeRulesAddress.Port(
            new ServicePort("UDP", 443), false, false, udpSessions, List.of());
    var entry =
        new NodeRulesAddress(
            IpAddress.parse("10.9.0.1"), false, List.of(), List.of(port), Optional.empty());
    var part = new Table.Part<>(new PlanVersion(1, 1), List.of(entry));

    assertThat(NodeRulesAddressMapping.fromProto(NodeRulesAddressMapping.toProto(part)))
        .isEqualTo(part);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void portWithoutTheFieldForAffinity_mayHaveAffinity_ifItIsSelective(boolean selective) {
    var port = ServedPart.Port.newBuilder().setProtocol("TCP").setPort(80).setSelective(selective);
    var part =
        ServedPart.newBuilder()
            .setVersion(ProtoMapping.toProto(new PlanVersion(1, 1)))
            .addEntries(
                ServedPart.Entry.newBuilder()
                    .setAddress(ProtoMapping.toProto(IpAddress.parse("10.9.0.1")))
                    .addPorts(port))
            .build();

    assertThat(NodeRulesAddressMapping.fromProto(part).entries().get(0).ports().get(0).affinity())
        .isEqualTo(selective);
  }
}
