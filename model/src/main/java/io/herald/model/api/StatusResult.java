package io.herald.model.api;

/** The result of writing a status. */
public sealed interface StatusResult {

  /** The write succeeded, and the Service now has this version. */
  record Written(String resourceVersion) implements StatusResult {}

  /** The Service was changed concurrently. The decision is repeated with the next snapshot. */
  record Conflict() implements StatusResult {}

  record Gone() implements StatusResult {}

  /**
   * Nothing was written.
   *
   * @param refused whether the server received the request and rejected it
   */
  record Failed(String reason, boolean refused) implements StatusResult {

    /** Creates a failure for a request that may never have reached the server. */
    public Failed(String reason) {
      this(reason, false);
    }
  }
}
