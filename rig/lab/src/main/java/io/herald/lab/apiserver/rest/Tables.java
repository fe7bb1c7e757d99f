package io.herald.lab.apiserver.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.Column;
import io.herald.lab.apiserver.kinds.ResourceType;
import java.util.List;

/** The {@code Table} form of objects, which is what {@code kubectl get} prints. */
final class Tables {
  private static final String API_VERSION = "meta.k8s.io/v1";

  private Tables() {}

  /** Whether the client wants a table rather than the objects. */
  static boolean isWanted(ApiRequest request) {
    return request.accept().contains("as=Table");
  }

  /** A table of objects in the form in which the store keeps them. */
  static ObjectNode of(ResourceType type, List<ObjectNode> stored, ApiRequest request) {
    boolean whole = request.parameter("includeObject").equals("Object");
    var table = Json.object().put("kind", "Table").put("apiVersion", API_VERSION);
    var definitions = table.putArray("columnDefinitions");
    for (var column : type.columns()) {
      definitions
          .addObject()
          .put("name", column.name())
          .put("type", column.type())
          .put("format", column == Column.NAME ? "name" : "")
          .put("description", "")
          .put("priority", column.wide() ? 1 : 0);
    }
    var rows = table.putArray("rows");
    for (var object : stored) {
      var row = rows.addObject();
      var cells = row.putArray("cells");
      type.columns().forEach(column -> cells.add(column.cell().apply(object)));
      var partial =
          Json.object().put("kind", "PartialObjectMetadata").put("apiVersion", API_VERSION);
      partial.set("metadata", object.path("metadata"));
      row.set("object", whole ? type.strategy().toWire(object) : partial);
    }
    return table;
  }
}
