package io.herald.bootstrap.merge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterViewTest {

  /**
   * A host on the LAN can have thousands of addresses, and each recorded address is queried in
   * turn.
   */
  @Test
  void requests_fromThousandsOfHosts_recordOnlySome_andKeepEveryKnownSpeaker() {
    ClusterView clusterView = new ClusterView();
    for (int i = 0; i < 5000; i++) {
      clusterView.recordRequester("10.0." + i / 256 + "." + i % 256);
    }
    clusterView.addForeignHost("192.0.2.1");

    assertThat(clusterView.foreignHosts()).hasSizeLessThan(100).contains("192.0.2.1");
  }
}
