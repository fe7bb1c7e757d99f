package io.herald.lab.apiserver;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a server.
 *
 * @param port the TCP port, 0 for a free one
 * @param names host names and IP addresses in the certificate, in addition to the bind address and
 *     the loopback addresses; the first is used in the kubeconfig
 * @param folder where credentials are written: {@code kubeconfig}, {@code ca.crt}, {@code token},
 *     {@code namespace}
 * @param socket a Unix-domain socket to listen on as well, or null
 * @param clusterIps the prefixes of cluster IPs, one or two; the first one's family is preferred
 */
public record ApiServerOptions(
    String bindAddress,
    int port,
    List<String> names,
    Path folder,
    @Nullable Path socket,
    List<String> clusterIps) {

  /**
   * Returns options for a dual-stack server on a free port of the loopback interface, with
   * credentials in the folder.
   */
  public static ApiServerOptions local(Path folder) {
    return new ApiServerOptions(
        "127.0.0.1", 0, List.of(), folder, null, List.of("10.96.0.0/16", "fd00:10:96::/112"));
  }

  /** Returns a copy with other names in the certificate. */
  public ApiServerOptions named(List<String> hosts) {
    return new ApiServerOptions(bindAddress, port, List.copyOf(hosts), folder, socket, clusterIps);
  }

  /** Returns a copy that also listens on a Unix-domain socket. */
  public ApiServerOptions withSocket(Path path) {
    return new ApiServerOptions(bindAddress, port, names, folder, path, clusterIps);
  }
}
