package io.herald.configuration;

import static io.herald.configuration.CustomResourceReaderTest.pool;
import static io.herald.configuration.CustomResourceReaderTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.Configuration;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.IpRange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolNetworkReaderTest {
  @Test
  void emptyDhcpField_needsNoAddresses_andAllowsAGateway() {
    ParseResult result = read(List.of(pool("p", "{dhcp: {}}").withGateway("10.0.0.1")));

    assertThat(result.errors()).isEmpty();
    assertThat(result.configuration().orElseThrow().pools().get(0).network().dhcp())
        .contains(PoolNetwork.Dhcp.DEFAULT);
  }

  @ParameterizedTest
  @CsvSource({"::53, ::53-::53", "::1000 - ::1FFF, ::1000-::1fff", "::/120, ::1-::ff"})
  void suffixes_areRangesWithoutTheRoutersAnycastAddress(String written, String range) {
    ParseResult result = read(List.of(pool("p", "{ipv6Prefix: {suffixes: ['" + written + "']}}")));

    assertThat(
            result
                .configuration()
                .orElseThrow()
                .pools()
                .get(0)
                .network()
                .prefix()
                .orElseThrow()
                .suffixes())
        .containsExactly(IpRange.parse(range));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {dhcp: true}                                          | spec.dhcp
      {dhcp: {subnet: '10.0.0.1'}}                          | spec.dhcp.subnet
      {dhcp: {subnet: 'fd00::/8'}}                          | spec.dhcp.subnet
      {dhcp: {maxLeases: 0}}                                | spec.dhcp.maxLeases
      {dhcp: {maxLeases: 241}}                              | spec.dhcp.maxLeases
      {dhcp: {}, addresses: ['10.0.0.0/24']}                | spec.addresses
      {ipv6Prefix: {}}                                      | spec.ipv6Prefix.suffixes
      {ipv6Prefix: {suffixes: ['2001:db8::1']}}             | spec.ipv6Prefix.suffixes[0]
      {ipv6Prefix: {suffixes: ['::']}}                      | spec.ipv6Prefix.suffixes[0]
      {ipv6Prefix: {suffixes: ['::5'], within: 'fd00::/80'}} | spec.ipv6Prefix.within
      """)
  void invalidField_isNamed(String spec, String field) {
    assertThat(read(List.of(pool("a", "{dhcp: {}}"), pool("p", spec))).errors())
        .singleElement()
        .asString()
        .startsWith("IPAddressPool herald-system/p: " + field + ": ");
  }

  @Test
  void removingTheSource_isDebouncedLikeRemovingARange() {
    Configuration leased = read(List.of(pool("p", "{dhcp: {}}"))).configuration().orElseThrow();
    Configuration fixed =
        read(List.of(pool("p", "{addresses: ['10.0.0.0/24']}"))).configuration().orElseThrow();

    assertThat(ConfigurationRules.losesSomething(leased, fixed)).isTrue();
    assertThat(ConfigurationRules.losesSomething(leased, leased)).isFalse();
  }
}
