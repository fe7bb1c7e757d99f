package io.herald.commands.documents;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.commands.documents.SchemaCheck.Violation;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds what the API server would reject in a Service's {@code spec.ports}, such as a number that
 * is out of range or a duplicate name. Values of the wrong type are left to {@link SchemaCheck}.
 */
final class ServicePorts {

  private static final int MAX_PORT = 65_535;
  private static final Set<String> PROTOCOLS = Set.of("", "TCP", "UDP", "SCTP");

  private final List<Violation> violations = new ArrayList<>();
  private final Set<String> names = new HashSet<>();
  private final Set<String> numbers = new HashSet<>();

  private ServicePorts() {}

  static List<Violation> violations(JsonObject spec) {
    ServicePorts found = new ServicePorts();
    JsonElement given = spec.get("ports");
    if (given instanceof JsonArray ports && !ports.isEmpty()) {
      for (int i = 0; i < ports.size(); i++) {
        if (ports.get(i) instanceof JsonObject port) {
          found.checkNumbers(port, "spec.ports[" + i + "]");
          found.checkName(port, "spec.ports[" + i + "].name", ports.size() > 1);
        }
      }
    } else if ((given == null || given.isJsonNull() || given.isJsonArray()) && needsPorts(spec)) {
      found.add("spec.ports", "is missing", "list at least one port");
    }
    return found.violations;
  }

  private static boolean needsPorts(JsonObject spec) {
    return !Json.text(spec, "type").equals("ExternalName")
        && !Json.text(spec, "clusterIP").equals("None")
        && !Json.texts(spec, "clusterIPs").contains("None");
  }

  private void checkNumbers(JsonObject port, String path) {
    String fix = "give a number from 1 to " + MAX_PORT;
    if (!port.has("port") || port.get("port").isJsonNull()) {
      add(path + ".port", "is missing", fix);
    }
    for (String field : List.of("port", "targetPort", "nodePort")) {
      // Allow 0 for targetPort and nodePort, where it tells the API server to choose the value.
      int min = field.equals("port") ? 1 : 0;
      if (port.get(field) instanceof JsonPrimitive value
          && value.isNumber()
          && (value.getAsDouble() < min || value.getAsDouble() > MAX_PORT)) {
        add(path + "." + field, value + " is out of range", fix);
      }
    }
    if (port.get("targetPort") instanceof JsonPrimitive target
        && target.isString()
        && !target.getAsString().matches("|(?=.{1,15}$)(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*")) {
      add(
          path + ".targetPort",
          target + " is not a port name",
          "give a number without quotes, or a name of up to 15 lowercase letters, digits and -");
    }
    String protocol = Json.text(port, "protocol");
    if (!PROTOCOLS.contains(protocol)) {
      add(path + ".protocol", "unknown protocol \"" + protocol + "\"", "write TCP, UDP or SCTP");
    }
    String number = Json.text(port, "port") + "/" + (protocol.isEmpty() ? "TCP" : protocol);
    if (!number.startsWith("/") && !numbers.add(number)) {
      add(path + ".port", number + " is listed twice", "remove one of them");
    }
  }

  private void checkName(JsonObject port, String path, boolean isRequired) {
    String name = Json.text(port, "name");
    if (name.isEmpty()) {
      if (isRequired) {
        add(path, "is missing", "name each port of a Service that has several");
      }
    } else if (!DocumentProblems.isDnsLabel(name)) {
      add(
          path,
          "\"" + name + "\" is not a port name",
          "use up to 63 lowercase letters, digits and -");
    } else if (!names.add(name)) {
      add(path, "two ports are named \"" + name + "\"", "rename one of them");
    }
  }

  private void add(String field, String message, String fix) {
    violations.add(new Violation(field, message, fix));
  }
}
