package io.herald.speaker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import org.junit.jupiter.api.Test;

class ConflictingHostsTest {
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.1");
  private static final MacAddress OTHER_HOST = new MacAddress(9);
  private static final long REMEMBERED = ConflictingHosts.RETENTION.toNanos();

  private final ConflictingHosts answerers = new ConflictingHosts();

  @Test
  void others_hostSeen_countsUntilItExpires() {
    answerers.recordClaim(ADDRESS, OTHER_HOST, false, 0);

    assertThat(answerers.others(ADDRESS, mac -> false, REMEMBERED)).containsExactly(OTHER_HOST);
    assertThat(answerers.others(ADDRESS, mac -> false, REMEMBERED + 1)).isEmpty();
  }

  @Test
  void others_forgedFrames_keepTheFirstFewHostsAndThoseSeenAgain() {
    answerers.recordClaim(ADDRESS, OTHER_HOST, false, 0);
    for (int forged = 100; forged < 1000; forged++) {
      answerers.recordClaim(ADDRESS, new MacAddress(forged), false, 1);
    }
    answerers.recordClaim(ADDRESS, OTHER_HOST, false, 2);

    assertThat(answerers.others(ADDRESS, mac -> false, 2))
        .hasSize(ConflictingHosts.MAX_HOSTS)
        .contains(OTHER_HOST);
    assertThat(answerers.others(ADDRESS, mac -> false, REMEMBERED + 2)).containsExactly(OTHER_HOST);
  }

  @Test
  void recordClaim_othersExpired_makesRoomWithoutAScrape() {
    for (int forged = 100; forged < 1000; forged++) {
      answerers.recordClaim(ADDRESS, new MacAddress(forged), false, 0);
    }
    answerers.recordClaim(ADDRESS, OTHER_HOST, false, REMEMBERED + 1);

    assertThat(answerers.others(ADDRESS, mac -> false, REMEMBERED + 1)).containsExactly(OTHER_HOST);
  }
}
