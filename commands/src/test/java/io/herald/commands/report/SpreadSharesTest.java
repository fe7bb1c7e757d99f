package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpreadSharesTest {
  @Test
  void shares_areReadFromASpeakersState() {
    var view =
        Scene.view(
            "n1",
            "\"spread\": {\"addresses\": [{\"address\": \"10.0.0.1\", \"percent\": 33, \"packets\": 5, \"bytes\": 600}]}");

    assertThat(SpreadShares.shares(view))
        .containsExactly(new SpreadShares.Share("10.0.0.1", "n1", 33, 5, 600));
  }

  @ParameterizedTest
  @CsvSource({"34 34 33, 33 34 33", "0 33 33 33, 0 34 33 33", "75 25, 75 25", "34 33, 34 33"})
  void shares_addUpTo100_unlessASpeakerIsMissing(String reported, String shown) {
    List<SpreadShares.Share> shares = new ArrayList<>();
    for (String percent : reported.split(" ", -1)) {
      shares.add(
          new SpreadShares.Share("10.0.0.1", "n" + shares.size(), Long.parseLong(percent), 0, 0));
    }

    assertThat(SpreadShares.evenedOut(shares))
        .extracting(share -> String.valueOf(share.percent()))
        .containsExactly(shown.split(" "));
  }
}
