package io.herald.placement.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.PasswordAnswer;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.routing.Neighbors;
import io.herald.model.testing.Peers;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Passwords survive problems with their Secrets. */
class PasswordsTest {
  private static final BgpPeer PEER =
      Peers.peer("tor", "10.0.0.1").with(Optional.of(new Authentication.Secret("login")));

  private final Passwords passwords = new Passwords();

  private Optional<Authentication> used() {
    return passwords.complete(PEER).flatMap(BgpPeer::authentication);
  }

  private static Optional<Authentication> password(String text) {
    return Optional.of(new Authentication.Password(text));
  }

  @Test
  void secret_peerIsOmittedUntilItIsRead_andThenGetsThePassword() {
    assertThat(Passwords.secrets(List.of(PEER))).containsExactly("login");
    assertThat(passwords.wereRead(Set.of("login"))).isFalse();
    assertThat(used()).isEmpty();
    assertThat(passwords.update("login", PasswordAnswer.found("one"))).isTrue();
    assertThat(passwords.update("login", PasswordAnswer.found("one"))).as("no news").isFalse();
    assertThat(passwords.wereRead(Set.of("login"))).isTrue();
    assertThat(used()).isEqualTo(password("one"));
    assertThat(passwords.update("login", PasswordAnswer.found("two"))).isTrue();
    assertThat(used()).isEqualTo(password("two"));
  }

  @Test
  void secretDeleted_passwordStays() {
    passwords.update("login", PasswordAnswer.found("one"));
    assertThat(passwords.update("login", PasswordAnswer.refused("gone"))).isTrue();
    assertThat(passwords.problem(PEER)).contains("gone");
    assertThat(used()).isEqualTo(password("one"));
    assertThat(passwords.update("login", PasswordAnswer.NO_RESPONSE)).isFalse();
    assertThat(passwords.update("login", PasswordAnswer.found("one"))).as("is mended").isTrue();
    assertThat(passwords.problem(PEER)).isEmpty();
  }

  @Test
  void nextTerm_usesThePasswordsThatTheSpeakersHave() {
    passwords.remember(told(PEER.withPassword("old")));
    passwords.update("login", PasswordAnswer.refused("gone"));
    assertThat(used()).isEqualTo(password("old"));
    passwords.update("login", PasswordAnswer.found("new"));
    assertThat(used()).isEqualTo(password("new"));
  }

  static Stream<Optional<Authentication>> noGood() {
    return Stream.of(
        password("has a space"),
        password("x".repeat(81)),
        password("\u00fc"),
        Optional.of(new Authentication.Secret("missing")));
  }

  @ParameterizedTest
  @MethodSource("noGood")
  void invalidPassword_leavesTheSessionUnchanged(Optional<Authentication> changed) {
    passwords.update("missing", PasswordAnswer.refused("gone"));
    BgpPeer peer = PEER.with(changed);
    assertThat(passwords.complete(peer)).as("no session yet").isEmpty();

    passwords.remember(told(PEER.withPassword("good")));
    assertThat(passwords.complete(peer)).contains(PEER.withPassword("good"));

    passwords.remember(told(PEER.with(Optional.empty())));
    assertThat(passwords.complete(peer)).contains(PEER.with(Optional.empty()));
  }

  @Test
  void unusablePassword_ofAnEarlierRelease_isNotKept() {
    BgpPeer bad = PEER.withPassword("has a space");
    passwords.remember(told(bad));
    assertThat(passwords.complete(bad)).isEmpty();
  }

  private static Neighbors told(BgpPeer peer) {
    return new Neighbors(
        List.of(new Neighbors.PeerOfNodes(peer, new TreeSet<>(Set.of("a")))), List.of(), "");
  }

  @Test
  void secretThatIsNeverAnswered_isReported_andStopsHoldingUpTheRoutes() {
    passwords.remember(told(PEER.withPassword("old")));

    assertThat(
            Stream.generate(() -> passwords.update("login", PasswordAnswer.NO_RESPONSE)).limit(4))
        .containsExactly(false, false, true, false);
    assertThat(passwords.wereRead(Set.of("login"))).isTrue();
    assertThat(passwords.problem(PEER)).get().asString().contains("does not answer");
    assertThat(used()).isEqualTo(password("old"));
  }
}
