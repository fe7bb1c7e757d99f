package io.herald.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.api.ClusterListener;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.testing.TestProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Text that other tools write into objects costs the allocator no memory. The objects are read by a
 * process with the image's JVM options, which has a 128 MB heap and exits when the heap is full.
 */
@Tag("io")
@Tag("scale")
class ForeignTextTest {

  private static final Path FLAGS = Path.of("..", "image", "flags");

  /** An object may have annotations of 256 KiB. */
  private static final String NOTES = "x".repeat(240 << 10);

  /** Prints the number of objects of each kind once it has seen them all. */
  static final class Reader {
    private Reader() {}

    public static void main(String... arguments) throws Exception {
      KubernetesConnection connection =
          KubernetesConnection.open(
              KubernetesSettings.of(Objects.NAMESPACE, "node-a")
                  .withKubeconfig(Path.of(arguments[0])));
      connection.watch(
          new ClusterListener() {
            @Override
            public void onSnapshot(ClusterSnapshot seen) {
              if (seen.services().isEmpty()) {
                return;
              }
              System.out.printf(
                  "seen %d %d %d%n",
                  seen.services().size(), seen.endpoints().size(), seen.nodes().size());
              Runtime.getRuntime().halt(0);
            }

            @Override
            public void onReachable(boolean reachable) {}
          });
      TimeUnit.MINUTES.sleep(3);
    }
  }

  private static void put(FakeApiServer server, String path, String json) {
    JsonObject object = JsonParser.parseString(json).getAsJsonObject();
    JsonObject annotations = new JsonObject();
    annotations.addProperty("example.com/notes", NOTES);
    object.getAsJsonObject("metadata").add("annotations", annotations);
    server.put(path, object);
  }

  @Test
  void largeAnnotationsOfOtherTools_onEveryObject_doNotCrashTheAllocator(@TempDir Path directory)
      throws Exception {
    try (FakeApiServer server = new FakeApiServer()) {
      for (int i = 0; i < 450; i++) {
        put(server, Objects.SERVICES + "s" + i, Objects.service("s" + i));
      }
      for (int i = 0; i < 100; i++) {
        put(server, Objects.SLICES + "s" + i, Objects.slice("s" + i, "s" + i, "n" + i));
        put(server, Objects.NODES + "n" + i, Objects.node("n" + i));
      }
      assertThat(seen(server, directory)).contains("seen 450 100 100");
    }
  }

  /**
   * The fields of the Services and EndpointSlices themselves are as large as the API server allows.
   */
  @Test
  void largeServices_ofATenant_doNotCrashTheAllocator(@TempDir Path directory) throws Exception {
    JsonObject labels = new JsonObject();
    for (int i = 0; i < 12_000; i++) {
      labels.addProperty("example.com/" + "n".repeat(50) + i, "v" + i);
    }
    JsonObject slice = JsonParser.parseString(Objects.slice("s", "s", "n")).getAsJsonObject();
    for (int i = 0; i < 1_000; i++) {
      JsonObject endpoint = new JsonObject();
      endpoint.addProperty("nodeName", "n".repeat(240) + i);
      slice.getAsJsonArray("endpoints").add(endpoint);
    }
    try (FakeApiServer server = new FakeApiServer()) {
      // The labels alone would exceed the heap.
      for (int i = 0; i < 100; i++) {
        JsonObject service = JsonParser.parseString(Objects.service("s" + i)).getAsJsonObject();
        service.getAsJsonObject("metadata").add("labels", labels);
        service.getAsJsonObject("spec").add("selector", labels);
        server.put(Objects.SERVICES + "s" + i, service);
        JsonObject metadata = slice.getAsJsonObject("metadata").deepCopy();
        metadata.addProperty("name", "s" + i);
        metadata.getAsJsonObject("labels").addProperty("kubernetes.io/service-name", "s" + i);
        JsonObject one = new JsonObject();
        one.add("metadata", metadata);
        one.add("endpoints", slice.get("endpoints"));
        server.put(Objects.SLICES + "s" + i, one);
      }
      assertThat(seen(server, directory)).contains("seen 100 100 0");
    }
  }

  /** Returns the output of a reader that runs with the image's JVM options. */
  private static String seen(FakeApiServer server, Path directory) throws Exception {
    return TestProcess.of(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + FLAGS,
                "-cp",
                System.getProperty("java.class.path"),
                Reader.class.getName(),
                server.kubeconfig(directory).toString()))
        .run()
        .output();
  }
}
