package io.herald.commands.ui;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.commands.report.FixAdvice;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.problem.Problem;
import io.herald.view.PageFile;
import java.io.IOException;

/** The status page with each problem's fix worded for the installation, which no speaker knows. */
record AdvisedPages(PageServer.Pages pages, FixAdvice advice) implements PageServer.Pages {

  @Override
  public String read(String path) throws IOException {
    String text = pages.read(path);
    if (!path.equals(PageFile.DATA)) {
      return text;
    }
    try {
      JsonObject document = Json.parse(text);
      for (JsonObject entry : Json.objects(document, "problems")) {
        Problem problem = Records.read(entry, Problem.class);
        entry.addProperty("fix", advice.adapt(problem).fix());
      }
      return document.toString();
    } catch (JsonParseException e) {
      throw new IOException("a speaker has sent invalid data: " + e.getMessage(), e);
    }
  }
}
