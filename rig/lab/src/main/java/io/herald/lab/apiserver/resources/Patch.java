package io.herald.lab.apiserver.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.flipkart.zjsonpatch.JsonPatch;
import com.flipkart.zjsonpatch.JsonPatchApplicationException;
import io.herald.lab.apiserver.kinds.ApiException;

/**
 * A change to an object.
 *
 * @param content for {@link Format#JSON} an array, else an object
 */
public record Patch(Format format, JsonNode content) {
  /** The formats of patches. */
  public enum Format {
    /** RFC 6902. */
    JSON,
    /** RFC 7386. */
    MERGE,
    /** The Kubernetes strategic merge patch. */
    STRATEGIC,
    /** Server-side apply, implemented as a merge that creates the object if it does not exist. */
    APPLY
  }

  /** Returns the patched object. The argument is not modified. */
  ObjectNode applyTo(ObjectNode object) {
    try {
      var changed =
          format == Format.JSON
              ? JsonPatch.apply(content, object)
              : new MergePatch(format == Format.STRATEGIC).apply(object, (ObjectNode) content);
      return (ObjectNode) changed;
    } catch (ClassCastException | JsonPatchApplicationException e) {
      throw ApiException.invalid("the patch does not fit: " + e.getMessage());
    }
  }
}
