package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExtraConfigurationTest {

  private static final String INDENTED =
      """
      router bgp 64512
       neighbor 10.0.0.1 password secret
       !
       address-family ipv4 unicast
        no neighbor 10.0.0.1 activate
       exit-address-family
      !
      exit
      route-map mine permit 10
       set metric 7
      exit
      bfd
       profile slow
        receive-interval 900
      ip prefix-list mine seq 5 permit any
      """;

  /** Returns each part with its context and its undo command. */
  private static List<String> read(String text) {
    return new ExtraConfiguration(text, true)
        .parts.stream()
            .map(part -> part.path() + " " + part.lines() + " " + part.removal())
            .toList();
  }

  @Test
  void lines_areParsedWithTheirContext_andTheirUndoCommand() {
    assertThat(read(INDENTED))
        .containsExactly(
            "[router bgp 64512] [neighbor 10.0.0.1 password secret]"
                + " [no neighbor 10.0.0.1 password]",
            "[router bgp 64512, address-family ipv4 unicast] [no neighbor 10.0.0.1 activate]"
                + " [neighbor 10.0.0.1 activate]",
            "[] [route-map mine permit 10, set metric 7] [no route-map mine permit 10]",
            "[bfd] [profile slow, receive-interval 900] [no profile slow]",
            "[] [ip prefix-list mine seq 5 permit any] [no ip prefix-list mine seq 5 permit any]");
  }

  @Test
  void passwords_areNotInTheDescriptionsThatFrrStores() {
    List<String> remembered =
        new ExtraConfiguration(INDENTED, true)
            .parts.stream()
                .flatMap(part -> OwnershipMarkers.lines(part).stream())
                .filter(line -> line.startsWith("description "))
                .toList();
    assertThat(remembered).hasSize(5).noneMatch(line -> line.contains("secret"));
  }

  @Test
  void storedDescription_restoresTheSamePart() {
    for (Part part : new ExtraConfiguration(INDENTED, true).parts) {
      for (String line : OwnershipMarkers.lines(part)) {
        if (line.startsWith("description ")) {
          Part recalled =
              ExtraConfiguration.fromDescription(line.substring("description ".length()));
          assertThat(recalled).usingRecursiveComparison().ignoringFields("lines").isEqualTo(part);
        }
      }
    }
  }

  @Test
  void controlCharacters_areRefused() {
    ExtraConfiguration extra = new ExtraConfiguration("router bgp 1\n neighbor \0 x\n", true);
    assertThat(extra.parts).isEmpty();
    assertThat(extra.problems).singleElement().asString().contains("neighbor ? x");
  }

  /** Messages about a line end up in logs and events. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "neighbor 10.0.0.1 password hunter2",
        "ip ospf message-digest-key 1 md5 hunter2",
        "ip ospf authentication-key hunter2",
        "key-string hunter2",
        "area-password clear hunter2",
        "neighbor 10.0.0.1 password hunter2\u00fc"
      })
  void secret_isInNoMessage(String line) {
    ExtraConfiguration extra = new ExtraConfiguration("router bgp 64512\n " + line, true);
    assertThat(extra.problems).noneMatch(problem -> problem.contains("hunter2"));
    for (Part part : extra.parts) {
      assertThat(part.lines())
          .allSatisfy(
              each ->
                  assertThat(Frr.refusalMessage(part, each, "% Unknown command: " + each))
                      .startsWith("FRR refuses")
                      .doesNotContain("hunter2"));
    }
  }
}
