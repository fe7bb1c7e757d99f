package io.herald.lab.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.apiserver.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A container image as a runtime sees it.
 *
 * @param root the folder with the image's files
 * @param configuration the entry point, environment variables, platform and other settings
 */
public record UnpackedImage(Path root, JsonNode configuration) {

  /** Unpacks an archive that {@code docker save} wrote. */
  public static UnpackedImage of(Path archive, Path folder)
      throws IOException, InterruptedException {
    var parts = Files.createDirectories(folder.resolve("parts"));
    var root = Files.createDirectories(folder.resolve("root"));
    unpack(archive, parts);
    var image = read(parts.resolve("manifest.json")).path(0);
    for (var layer : image.path("Layers")) {
      unpack(parts.resolve(layer.asText()), root);
    }
    var configuration = read(parts.resolve(Json.text(image, "Config")));
    return new UnpackedImage(root, configuration);
  }

  /** The variables that the image sets, as {@code NAME=VALUE}. */
  public List<String> environment() {
    return Json.texts(Json.at(configuration, "config", "Env"));
  }

  public List<String> command() {
    var command = new ArrayList<>(Json.texts(Json.at(configuration, "config", "Entrypoint")));
    command.addAll(Json.texts(Json.at(configuration, "config", "Cmd")));
    return command;
  }

  public String workingDirectory() {
    return Json.text(configuration, "config", "WorkingDir");
  }

  private static JsonNode read(Path file) throws IOException {
    return Json.MAPPER.readTree(file.toFile());
  }

  private static void unpack(Path archive, Path folder) throws IOException, InterruptedException {
    var tar =
        new ProcessBuilder(
                "tar",
                "--warning=no-unknown-keyword",
                "-xf",
                archive.toString(),
                "-C",
                folder.toString())
            .inheritIO()
            .start();
    if (tar.waitFor() != 0) {
      throw new IOException("cannot unpack " + archive);
    }
  }
}
