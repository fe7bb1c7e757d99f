package io.herald.kubernetes;

import com.google.gson.JsonParseException;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.json.Json;
import io.herald.model.report.CiliumReport.Mode;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from Cilium's ConfigMap how Cilium treats Services. Thread-safe. */
public final class CiliumConfig {

  private static final Logger log = LoggerFactory.getLogger(CiliumConfig.class);

  /**
   * The namespaces in which Cilium is usually installed. No other is searched, because any tenant
   * could create a ConfigMap with this name in its own namespace.
   */
  public static final List<String> NAMESPACES = List.of("kube-system", "cilium", "cilium-system");

  /** How long the mode is remembered while the API server cannot be reached. */
  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private final KubernetesSettings settings;
  private final PolledValue<Mode> mode;

  public CiliumConfig(KubernetesSettings settings) {
    this.settings = settings;
    mode =
        new PolledValue<>(
            this::read, MAX_AGE, read -> Threads.start("herald-cilium", read), System::nanoTime);
  }

  /** Returns the mode that was last read. The call does not block. */
  public Mode mode() {
    return mode.get().orElse(Mode.UNKNOWN);
  }

  private Optional<Mode> read() {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      for (String namespace : NAMESPACES) {
        try {
          String path = "/api/v1/namespaces/" + namespace + "/configmaps/cilium-config";
          return Optional.of(
              Mode.of(Json.map(connection.get(path, Map.of(), AllocatorAccess.TIMEOUT), "data")));
        } catch (ApiException e) {
          if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
            throw e;
          }
        }
      }
      return Optional.of(Mode.UNKNOWN);
    } catch (IOException | ApiException | JsonParseException e) {
      log.atDebug().setCause(e).log("could not read Cilium's configuration");
      return Optional.empty();
    }
  }
}
