package io.herald.lab.apiserver.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.kinds.ResourceType;
import io.herald.lab.apiserver.resources.Patch;
import io.herald.lab.apiserver.resources.Resources;
import io.herald.lab.apiserver.resources.Selectors;
import io.herald.lab.apiserver.store.HistoryExpiredException;
import io.herald.lab.apiserver.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Requests for objects and collections of them. */
final class ResourceHandler {
  private final Resources resources;

  ResourceHandler(Resources resources) {
    this.resources = resources;
  }

  /** Returns the RBAC verb of the request. */
  static String verb(Target target, ApiRequest request) {
    boolean one = !target.name().isEmpty();
    return switch (request.method()) {
      case "POST" -> "create";
      case "PUT" -> "update";
      case "PATCH" -> "patch";
      case "DELETE" -> one ? "delete" : "deletecollection";
      default -> request.flag("watch") ? "watch" : one ? "get" : "list";
    };
  }

  Reply handle(Target target, ApiRequest request) {
    var type = target.type();
    var namespace = target.namespace();
    boolean status = target.subresource().equals("status");
    if (!target.subresource().isEmpty() && !(status && type.hasStatus())) {
      throw ApiException.noSuchPath();
    }
    var mode = new Resources.Mode(isDryRun(request), status, false);
    return switch (verb(target, request)) {
      case "watch" -> new Reply.Stream(200, WatchStream.of(resources, target, request));
      case "get" -> get(target, request);
      case "list" -> list(target, request);
      case "create" -> Reply.json(201, resources.create(type, namespace, object(request), mode));
      case "update" ->
          Reply.json(200, resources.update(type, namespace, target.name(), object(request), mode));
      case "patch" ->
          Reply.json(200, resources.patch(type, namespace, target.name(), patch(request), mode));
      case "delete" -> delete(target, request);
      default -> deleteAll(target, request);
    };
  }

  private static ObjectNode object(ApiRequest request) {
    if (ProtobufBodies.isOne(request.body())) {
      return ProtobufBodies.decode(request.body());
    } else if (tree(request) instanceof ObjectNode object) {
      return object;
    }
    throw ApiException.badRequest("the body of the request is no object");
  }

  private static Patch patch(ApiRequest request) {
    var format =
        switch (request.contentType()) {
          case "application/json-patch+json" -> Patch.Format.JSON;
          case "application/merge-patch+json" -> Patch.Format.MERGE;
          case "application/strategic-merge-patch+json" -> Patch.Format.STRATEGIC;
          case "application/apply-patch+yaml" -> Patch.Format.APPLY;
          default ->
              throw new ApiException(
                  415, "UnsupportedMediaType", "no format of a patch: " + request.contentType());
        };
    return new Patch(format, tree(request));
  }

  private static JsonNode tree(ApiRequest request) {
    if (request.body().length == 0) {
      // A request that the client canceled also arrives with an empty body.
      throw ApiException.badRequest("the body of the request is empty");
    }
    boolean yaml = request.contentType().endsWith("yaml");
    try {
      return (yaml ? Json.YAML : Json.MAPPER).readTree(request.body());
    } catch (IOException e) {
      throw ApiException.badRequest("couldn't read the body of the request: " + e.getMessage());
    }
  }

  private Reply get(Target target, ApiRequest request) {
    var type = target.type();
    var wire = resources.get(type, target.namespace(), target.name());
    return Reply.json(
        200,
        Tables.isWanted(request)
            ? Tables.of(type, List.of(type.strategy().fromWire(wire)), request)
            : wire);
  }

  private Reply list(Target target, ApiRequest request) {
    var type = target.type();
    var token = ContinueToken.of(request);
    var listing =
        token
            .map(from -> listAt(from.revision(), target))
            .orElseGet(() -> resources.store().list(type.collection(), target.namespace()));
    var selector =
        Selectors.of(request.parameter("labelSelector"), request.parameter("fieldSelector"));
    int offset = token.map(ContinueToken::offset).orElse(0);
    var page = Page.of(listing.objects().stream().filter(selector).skip(offset).toList(), request);
    ObjectNode body;
    if (Tables.isWanted(request)) {
      body = Tables.of(type, page.objects(), request);
    } else {
      body = Json.object().put("kind", type.kind() + "List").put("apiVersion", type.apiVersion());
      var items = body.putArray("items");
      page.objects().forEach(object -> items.add(item(type, object)));
    }
    var metadata = body.putObject("metadata");
    metadata.put("resourceVersion", Long.toString(listing.revision()));
    if (page.remaining() > 0) {
      var next = new ContinueToken(listing.revision(), offset + page.objects().size());
      metadata.put("continue", next.text()).put("remainingItemCount", page.remaining());
    }
    return Reply.json(200, body);
  }

  private ObjectStore.Listing listAt(long revision, Target target) {
    try {
      return resources.store().listAt(revision, target.type().collection(), target.namespace());
    } catch (HistoryExpiredException e) {
      throw new ApiException(410, "Expired", String.valueOf(e.getMessage()));
    }
  }

  /**
   * As in a real server, the items in a list of a built-in kind do not repeat the list's type
   * information.
   */
  private static ObjectNode item(ResourceType type, ObjectNode stored) {
    var copy = Json.object();
    copy.setAll(type.strategy().toWire(stored));
    return type.builtIn() ? copy.without(List.of("kind", "apiVersion")) : copy;
  }

  private Reply delete(Target target, ApiRequest request) {
    var options = request.body().length == 0 ? Json.object() : object(request);
    var preconditions = Json.child(options, "preconditions");
    var last =
        resources.delete(
            target.type(), target.namespace(), target.name(), preconditions, isDryRun(request));
    return last.path("metadata").has("deletionTimestamp")
        ? Reply.json(200, last)
        : success(Json.text(last, "metadata", "uid"));
  }

  /** {@code kubectl} waits until the object with that uid is removed. */
  private static Reply success(String uid) {
    var status = Json.object().put("kind", "Status").put("apiVersion", "v1");
    status.put("status", "Success").putObject("details").put("uid", uid);
    return Reply.json(200, status);
  }

  private Reply deleteAll(Target target, ApiRequest request) {
    var type = target.type();
    var selector =
        Selectors.of(request.parameter("labelSelector"), request.parameter("fieldSelector"));
    for (var each : resources.store().list(type.collection(), target.namespace()).objects()) {
      if (selector.test(each)) {
        var meta = each.path("metadata");
        resources.delete(
            type,
            Json.text(meta, "namespace"),
            Json.text(meta, "name"),
            Json.object(),
            isDryRun(request));
      }
    }
    return success("");
  }

  private static boolean isDryRun(ApiRequest request) {
    return request.parameter("dryRun").equals("All");
  }

  /**
   * The position at which a paginated list continues. As on a real server, all pages show the
   * revision of the first page. A client that then watches from that revision misses no change.
   *
   * @param offset the number of objects on the previous pages
   */
  private record ContinueToken(long revision, int offset) {
    static Optional<ContinueToken> of(ApiRequest request) {
      var text = request.parameter("continue");
      if (text.isEmpty()) {
        return Optional.empty();
      }
      var parts = Pattern.compile("(\\d{1,18})-(\\d{1,9})").matcher(text);
      if (!parts.matches()) {
        throw ApiException.badRequest("the continue token is not valid");
      }
      return Optional.of(
          new ContinueToken(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2))));
    }

    String text() {
      return revision + "-" + offset;
    }
  }

  /** One page of a list, and the number of objects that follow it. */
  private record Page(List<ObjectNode> objects, int remaining) {
    static Page of(List<ObjectNode> left, ApiRequest request) {
      var limit = request.parameter("limit");
      int most = limit.matches("[1-9]\\d{0,8}") ? Integer.parseInt(limit) : left.size();
      int end = Math.min(left.size(), most);
      return new Page(left.subList(0, end), left.size() - end);
    }
  }
}
