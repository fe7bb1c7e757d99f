package io.herald.configuration;

import io.herald.configuration.TextDecoder.NoTextException;
import io.herald.model.config.PoolPermissions;
import io.herald.model.meta.ObjectRef;
import java.util.Base64;
import java.util.Optional;

/**
 * The unparsed content of MetalLB's v0.9 ConfigMap, which holds a whole configuration as one YAML
 * text.
 *
 * @param text the value of the data key {@code config}; empty if it is missing or cannot be decoded
 * @param decodingError why the value is not Unicode text; empty if there is no such error
 * @param permissions what the ConfigMap's annotations allow in all its pools. They are not part of
 *     the text, which MetalLB would then refuse
 */
public record ConfigMapSource(
    ObjectRef ref,
    Optional<String> text,
    Optional<String> decodingError,
    PoolPermissions permissions) {

  public static final String KEY = "config";

  public ConfigMapSource(ObjectRef ref, Optional<String> text) {
    this(ref, text, Optional.empty(), PoolPermissions.NONE);
  }

  public ConfigMapSource withPermissions(PoolPermissions others) {
    return new ConfigMapSource(ref, text, decodingError, others);
  }

  /**
   * Returns the ConfigMap's text from {@code data}, or else decodes it from the base64 in {@code
   * binaryData}. {@code kubectl create configmap --from-file} stores a file there if it is not
   * UTF-8.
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
      return new ConfigMapSource(
          ref, Optional.empty(), Optional.of(e.getMessage()), PoolPermissions.NONE);
    }
  }

  /**
   * Returns whether the ConfigMap has the key {@code config}, even if its value cannot be decoded.
   */
  public boolean hasValue() {
    return text.isPresent() || decodingError.isPresent();
  }
}
