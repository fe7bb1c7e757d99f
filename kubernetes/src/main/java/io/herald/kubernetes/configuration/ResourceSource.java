package io.herald.kubernetes.configuration;

import com.google.gson.JsonObject;
import io.herald.actors.meta.ObjectRef;
import java.util.Map;

/**
 * A custom resource of group {@code metallb.io}.
 *
 * @param gateway the text of the annotation {@code herald.io/gateway}, or an empty string
 * @param asWritten whether it comes from a file rather than an API server, in which case an unknown
 *     field is an error, as with {@code kubectl}
 */
public record ResourceSource(
    ObjectRef ref, Map<String, String> labels, String gateway, Value spec, boolean asWritten) {

  public ResourceSource {
    labels = Map.copyOf(labels);
  }

  public ResourceSource(
      ObjectRef ref, Map<String, String> labels, JsonObject spec, boolean asWritten) {
    this(ref, labels, JsonTree.convert(spec), asWritten);
  }

  public ResourceSource(ObjectRef ref, Map<String, String> labels, Value spec, boolean asWritten) {
    this(ref, labels, "", spec, asWritten);
  }

  public ResourceSource withGateway(String text) {
    return new ResourceSource(ref, labels, text, spec, asWritten);
  }
}
