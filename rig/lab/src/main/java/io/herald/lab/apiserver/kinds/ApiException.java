package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;

/** A request that the API server refuses. */
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int code;
  private final String reason;

  /**
   * Creates a rejection.
   *
   * @param code the HTTP status
   * @param reason the Kubernetes status reason, such as {@code NotFound}
   */
  public ApiException(int code, String reason, String message) {
    super(message);
    this.code = code;
    this.reason = reason;
  }

  /** 400: the request is malformed. */
  public static ApiException badRequest(String message) {
    return new ApiException(400, "BadRequest", message);
  }

  /** 404: there is no such object. */
  public static ApiException notFound(ResourceType type, String name) {
    return new ApiException(404, "NotFound", type.quoted(name) + " not found");
  }

  /** 404: there is no such path. */
  public static ApiException noSuchPath() {
    return new ApiException(404, "NotFound", "the server could not find the requested resource");
  }

  /** 409: the write depends on state that has since changed. */
  public static ApiException conflict(ResourceType type, String name, String why) {
    return new ApiException(
        409, "Conflict", "Operation cannot be fulfilled on " + type.quoted(name) + ": " + why);
  }

  /** 409: the object's {@code resourceVersion} is not the stored one. */
  public static ApiException modified(ResourceType type, String name) {
    return conflict(
        type,
        name,
        "the object has been modified; please apply your changes to the latest version and try"
            + " again");
  }

  /** 422: the object breaks a rule. */
  public static ApiException invalid(String message) {
    return new ApiException(422, "Invalid", message);
  }

  /** 500: an internal error, or one that a test injected. */
  public static ApiException internal(String message) {
    return new ApiException(500, "InternalError", "Internal error occurred: " + message);
  }

  /** The HTTP status. */
  public int code() {
    return code;
  }

  /** The {@code Status} object that is sent to the client. */
  public ObjectNode status() {
    ObjectNode status = Json.object().put("kind", "Status").put("apiVersion", "v1");
    status.putObject("metadata");
    return status
        .put("status", "Failure")
        .put("message", getMessage())
        .put("reason", reason)
        .put("code", code);
  }
}
