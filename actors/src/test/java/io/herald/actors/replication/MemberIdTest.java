package io.herald.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import io.herald.model.plan.MemberId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberIdTest {

  @ParameterizedTest
  @CsvSource({
    "192.168.1.13, 192.168.1.13:7946#42, 192.168.1.13",
    "[fd00::13],   [fd00::13]:7946#42,   fd00::13"
  })
  void shardOfMember_namesHostPortAndUid(String host, String id, String literal) {
    MemberId memberId =
        Members.memberId(new UniqueAddress(new Address("akka", "herald", host, 7946), 42L));

    assertThat(memberId.id()).isEqualTo(id);
    assertThat(memberId.host()).isEqualTo(literal);
  }
}
