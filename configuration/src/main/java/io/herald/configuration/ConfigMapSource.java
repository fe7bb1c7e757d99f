package io.herald.configuration;

import io.herald.configuration.TextDecoder.NoTextException;
import io.herald.model.meta.ObjectRef;
import java.util.Base64;
import java.util.Optional;

/**
 * The v0.9 ConfigMap.
 *
 * @param text the value of its data key {@link #KEY}
 * @param decodingError why that value cannot be decoded as text, if that is the case
 */
public record ConfigMapSource(
    ObjectRef ref, Optional<String> text, Optional<String> decodingError) {

  public static final String KEY = "config";

  public ConfigMapSource(ObjectRef ref, Optional<String> text) {
    this(ref, text, Optional.empty());
  }

  /**
   * Reads a ConfigMap from the API server. {@code kubectl create configmap --from-file} stores a
   * file that is not UTF-8 under {@code binaryData}, in base64.
   */
  public static ConfigMapSource of(
      ObjectRef ref, Optional<String> data, Optional<String> binaryData) {
    if (data.isPresent() || binaryData.isEmpty()) {
      return new ConfigMapSource(ref, data);
    }
    try {
      byte[] content = Base64.getMimeDecoder().decode(binaryData.get());
      return new ConfigMapSource(ref, Optional.of(TextDecoder.decode(content)));
    } catch (NoTextException | IllegalArgumentException e) {
      return new ConfigMapSource(ref, Optional.empty(), Optional.of(e.getMessage()));
    }
  }

  /** Returns whether the key has a value, even one that cannot be decoded. */
  public boolean hasValue() {
    return text.isPresent() || decodingError.isPresent();
  }
}
