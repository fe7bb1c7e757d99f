package io.herald.model.api;

/** The result of writing a Service's status to the API server. */
public sealed interface StatusResult {

  /** The status was written, and the Service has this resource version as a result. */
  record Written(String resourceVersion) implements StatusResult {}

  /**
   * The status was not written, because somebody else has changed the Service since the allocator
   * read it. The allocator tries again with the next snapshot of the cluster.
   */
  record Conflict() implements StatusResult {}

  record Gone() implements StatusResult {}

  /**
   * The status could not be written.
   *
   * @param refused whether the API server received the request and rejected it
   */
  record Failed(String reason, boolean refused) implements StatusResult {

    /** Creates a failure for a request that may never have reached the server. */
    public Failed(String reason) {
      this(reason, false);
    }
  }
}
