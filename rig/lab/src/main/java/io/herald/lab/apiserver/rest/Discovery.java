package io.herald.lab.apiserver.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.kinds.ResourceRegistry;
import io.herald.lab.apiserver.kinds.ResourceType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the server serves: groups, their versions, and the resources in each. */
final class Discovery {
  private static final List<String> VERBS =
      List.of("create", "delete", "deletecollection", "get", "list", "patch", "update", "watch");
  private static final List<String> STATUS_VERBS = List.of("get", "patch", "update");

  private final ResourceRegistry registry;

  Discovery(ResourceRegistry registry) {
    this.registry = registry;
  }

  /** Answers {@code /api}, {@code /apis}, {@code /apis/GROUP} or the path of a version. */
  Reply handle(ApiRequest request) {
    var path = request.path();
    boolean core = path.get(0).equals("api");
    if (path.size() == 1) {
      var all = Json.object().put("kind", core ? "APIVersions" : "APIGroupList");
      if (core) {
        all.putArray("versions").add("v1");
      } else {
        groups().values().forEach(all.putArray("groups")::add);
      }
      return Reply.json(200, all);
    } else if (!core && path.size() == 2) {
      var group = groups().get(path.get(1));
      if (group == null) {
        throw ApiException.noSuchPath();
      }
      return Reply.json(200, group.put("kind", "APIGroup").put("apiVersion", "v1"));
    }
    return Reply.json(200, resources(core ? "" : path.get(1), path.get(core ? 1 : 2)));
  }

  /** Each group but the core one, with its versions: v1 before v1beta2 before v1beta1. */
  private Map<String, ObjectNode> groups() {
    var versions = new TreeMap<String, TreeSet<String>>();
    for (var type : registry.all()) {
      if (!type.group().isEmpty()) {
        versions
            .computeIfAbsent(type.group(), g -> new TreeSet<>(Discovery::compare))
            .add(type.version());
      }
    }
    var groups = new TreeMap<String, ObjectNode>();
    versions.forEach(
        (name, set) -> {
          var group = Json.object().put("name", name);
          var list = group.putArray("versions");
          set.forEach(v -> list.addObject().put("groupVersion", name + "/" + v).put("version", v));
          group.set("preferredVersion", list.get(0));
          groups.put(name, group);
        });
    return groups;
  }

  private static int compare(String a, String b) {
    boolean stable = a.matches("v\\d+");
    return stable == b.matches("v\\d+") ? b.compareTo(a) : stable ? -1 : 1;
  }

  private ObjectNode resources(String group, String version) {
    var types = registry.of(group, version);
    if (types.isEmpty()) {
      throw ApiException.noSuchPath();
    }
    var list = Json.object().put("kind", "APIResourceList").put("apiVersion", "v1");
    list.put("groupVersion", types.get(0).apiVersion());
    var resources = list.putArray("resources");
    for (var type : types) {
      var resource = resource(resources, type, type.plural(), VERBS);
      resource.put("singularName", type.kind().toLowerCase(Locale.ROOT));
      resource.set("shortNames", Json.MAPPER.valueToTree(type.shortNames()));
      if (type.hasStatus()) {
        resource(resources, type, type.plural() + "/status", STATUS_VERBS);
        if (type.builtIn() && type.namespaced()) {
          resource.putArray("categories").add("all");
        }
      }
    }
    return list;
  }

  private static ObjectNode resource(
      ArrayNode list, ResourceType type, String name, List<String> verbs) {
    var resource = list.addObject().put("name", name).put("singularName", "");
    resource.put("namespaced", type.namespaced()).put("kind", type.kind());
    resource.set("verbs", Json.MAPPER.valueToTree(verbs));
    return resource;
  }
}
