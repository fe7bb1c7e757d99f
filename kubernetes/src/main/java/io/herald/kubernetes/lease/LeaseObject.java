package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the Lease object on the API server. */
final class LeaseObject {

  private final ApiConnection connection;
  private final String namespace;
  private final String name;
  private final String collection;

  LeaseObject(ApiConnection connection, String namespace, String name) {
    this.connection = connection;
    this.namespace = namespace;
    this.name = name;
    this.collection = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
  }

  Optional<LeaseRecord> find(Duration timeout) throws ApiException {
    return ApiProblem.ifFound(() -> get(timeout));
  }

  LeaseRecord get(Duration timeout) throws ApiException {
    return new LeaseRecord(connection.get(collection + "/" + name, Map.of(), timeout));
  }

  LeaseRecord fresh() {
    return LeaseRecord.fresh(namespace, name);
  }

  LeaseRecord create(LeaseRecord object, Duration timeout) throws ApiException {
    return write("POST", collection, object, timeout);
  }

  /**
   * Overwrites the Lease on the server and returns the stored result. The request fails with a
   * conflict (409) if the Lease has changed since {@code object} was read.
   */
  LeaseRecord replace(LeaseRecord object, Duration timeout) throws ApiException {
    return write("PUT", collection + "/" + name, object, timeout);
  }

  private LeaseRecord write(String method, String path, LeaseRecord changed, Duration timeout)
      throws ApiException {
    return new LeaseRecord(
        connection
            .writeHealth()
            .track(
                "Lease " + this,
                () ->
                    connection.write(
                        method, path, changed.object(), ApiConnection.OBJECT, timeout)));
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
