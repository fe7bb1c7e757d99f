package io.herald.lab.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that the pages that are generated from the manifests are current. */
final class ReferencePagesTest {
  private static final String UPDATE = "herald.docs.update";

  private static void assertCurrent(String page, String markdown) throws IOException {
    Path file = Checkout.file(page);
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, markdown);
    }
    assertThat(Files.readString(file))
        .as("%s is stale; run this test with -D%s=true", page, UPDATE)
        .isEqualTo(markdown);
  }

  @Test
  void resources_comparedWithTheRepository_isTheSame() throws IOException {
    assertCurrent("docs/resources.md", ResourcesReference.markdown());
  }

  @Test
  void alerts_comparedWithTheRepository_isTheSame() throws IOException {
    assertCurrent("docs/alerts.md", AlertsReference.markdown());
  }
}
