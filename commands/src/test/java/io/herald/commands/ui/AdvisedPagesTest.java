package io.herald.commands.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.gson.JsonObject;
import io.herald.commands.client.ManagingTool;
import io.herald.commands.report.FixAdvice;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.problem.Fix;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument.WireFault;
import io.herald.view.PageFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdvisedPagesTest {
  private static final FixAdvice HELM =
      new FixAdvice(
          Optional.of(new ManagingTool(ManagingTool.Kind.HELM, "lb", "ops", true)),
          true,
          "ops",
          false);

  private static String read(String path, String served) throws IOException {
    return new AdvisedPages(unused -> served, HELM).read(path);
  }

  @Test
  void fixOfAnInterface_isWordedForTheInstallation_andTheRestStays() throws IOException {
    var fault = new WireFault("kind", "eth0", "why", Fix.setting("HERALD_X", "false"));
    var problems = Records.write(NodeProblems.ofInterfaces("n1", List.of(fault)));

    JsonObject page =
        Json.parse(read(PageFile.DATA, "{\"epoch\": 7, \"problems\": " + problems + "}"));

    assertThat(Json.number(page, "epoch")).isEqualTo(7);
    assertThat(Json.objects(page, "problems"))
        .map(problem -> Json.text(problem, "message") + "; " + Json.text(problem, "fix"))
        .containsExactly(
            "why; set HERALD_X=false in the Helm value settings. Change Herald's values with helm upgrade, because the Helm release lb manages Herald");
  }

  @Test
  void staticFile_isUnchanged() throws IOException {
    assertThat(read("page.js", "fill( 1 );")).isEqualTo("fill( 1 );");
  }

  @Test
  void invalidData_isAFailedRequest() {
    assertThatIOException().isThrownBy(() -> read(PageFile.DATA, "{\"problems\": ["));
  }
}
