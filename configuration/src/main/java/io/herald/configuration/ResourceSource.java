package io.herald.configuration;

import com.google.gson.JsonObject;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolPermissions;
import io.herald.model.meta.ObjectRef;
import java.util.Map;

/**
 * A custom resource of group {@code metallb.io}, before its spec is validated.
 *
 * @param gateway the text of the annotation {@code herald.io/gateway}, or an empty string
 * @param reservations the value of the annotation {@code herald.io/reservations}, or an empty
 *     string
 * @param permissions what a pool's annotations allow
 * @param network the DHCP leases and the IPv6 prefix that Herald has recorded in a pool's status
 * @param asWritten whether the resource comes from a file rather than an API server. If so, an
 *     unknown field is an error, as with {@code kubectl}.
 */
public record ResourceSource(
    ObjectRef ref,
    Map<String, String> labels,
    String gateway,
    String reservations,
    PoolPermissions permissions,
    NetworkState network,
    Value spec,
    boolean asWritten) {

  public ResourceSource {
    labels = Map.copyOf(labels);
  }

  public ResourceSource(
      ObjectRef ref, Map<String, String> labels, JsonObject spec, boolean asWritten) {
    this(
        ref,
        labels,
        "",
        "",
        PoolPermissions.NONE,
        NetworkState.NONE,
        JsonTree.convert(spec),
        asWritten);
  }

  public ResourceSource withGateway(String text) {
    return new ResourceSource(
        ref, labels, text, reservations, permissions, network, spec, asWritten);
  }

  public ResourceSource withReservations(String text) {
    return new ResourceSource(ref, labels, gateway, text, permissions, network, spec, asWritten);
  }

  public ResourceSource withNetwork(NetworkState state) {
    return new ResourceSource(
        ref, labels, gateway, reservations, permissions, state, spec, asWritten);
  }

  public ResourceSource withPermissions(PoolPermissions others) {
    return new ResourceSource(ref, labels, gateway, reservations, others, network, spec, asWritten);
  }
}
