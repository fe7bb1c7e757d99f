package io.herald.cluster;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.net.Authority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** The credentials of a cluster: its certificate authority, and a kubeconfig for each user. */
final class Credentials {
  private final Authority authority = Authority.create("kubernetes-ca");

  String authorityPem() {
    return authority.pem();
  }

  Authority.Identity issue(String subject, List<String> names) {
    return authority.issue(subject, names);
  }

  /**
   * Returns a kubeconfig.
   *
   * @param subject the user, such as {@code CN=admin,O=system:masters}
   * @param url the URL at which this user reaches the API server
   */
  String kubeconfig(String subject, String url) {
    var user = authority.issue(subject, List.of());
    var config = Json.object().put("apiVersion", "v1").put("kind", "Config");
    config
        .putArray("clusters")
        .addObject()
        .put("name", "cluster")
        .putObject("cluster")
        .put("server", url)
        .put("certificate-authority-data", base64(authority.pem()));
    config
        .putArray("users")
        .addObject()
        .put("name", "user")
        .putObject("user")
        .put("client-certificate-data", base64(user.certificatePem()))
        .put("client-key-data", base64(user.keyPem()));
    config
        .putArray("contexts")
        .addObject()
        .put("name", "cluster")
        .putObject("context")
        .put("cluster", "cluster")
        .put("user", "user");
    config.put("current-context", "cluster");
    try {
      return Json.YAML.writeValueAsString(config);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
