package io.herald.lab.apiserver.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.herald.lab.apiserver.faults.Faults;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.resources.Resources;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes each request to its handler. Thread-safe. */
public final class Router {
  private static final Logger log = LoggerFactory.getLogger(Router.class);
  private static final String BY_NAME = "metadata.name=";

  private final Resources resources;
  private final ResourceHandler handler;
  private final Discovery discovery;
  private final LabRoutes lab;
  private final PodProxy pods;
  private final CallRecord calls;
  private final Faults faults;

  /** Creates a router for the resources that records calls and applies injected faults. */
  public Router(Resources resources, PodProxy pods, CallRecord calls, Faults faults) {
    this.pods = pods;
    this.resources = resources;
    this.handler = new ResourceHandler(resources);
    this.discovery = new Discovery(resources.registry());
    this.lab = new LabRoutes(calls, faults);
    this.calls = calls;
    this.faults = faults;
  }

  /** Handles a request. Any failure is returned as a {@code Status}. */
  public CompletionStage<Reply> handle(ApiRequest request) {
    return request.method().equals("GET")
        ? answer(request)
        : FaultyWrites.handle(faults.takeWriteFault(), request, () -> answer(request));
  }

  private CompletionStage<Reply> answer(ApiRequest request) {
    try {
      return route(request);
    } catch (ApiException e) {
      return completedFuture(Reply.json(e.code(), e.status()));
    } catch (RuntimeException e) {
      log.error("{} /{} failed", request.method(), String.join("/", request.path()), e);
      return completedFuture(Reply.json(500, ApiException.internal(String.valueOf(e)).status()));
    }
  }

  private CompletionStage<Reply> route(ApiRequest request) {
    var first = request.path().isEmpty() ? "" : request.path().get(0);
    if (first.equals("herald-lab")) {
      return completedFuture(lab.handle(request));
    } else if (first.equals("api") || first.equals("apis")) {
      return api(request);
    }
    record(request, request.method().toLowerCase(Locale.ROOT));
    return completedFuture(aboutServer(String.join("/", request.path())));
  }

  private Reply aboutServer(String path) {
    return switch (path) {
      case "version" ->
          Reply.json(
              200,
              Json.object()
                  .put("major", "1")
                  .put("minor", "32")
                  .put("gitVersion", "v1.32.0+herald-lab"));
      case "healthz", "livez", "readyz" -> Reply.text("ok");
      case "openapi/v2" -> new Reply.Whole(200, "binary", OpenApi.of(resources.registry().all()));
      default -> throw ApiException.noSuchPath();
    };
  }

  private CompletionStage<Reply> api(ApiRequest request) {
    var found = Target.of(request.path(), resources.registry());
    if (found.isEmpty()) {
      record(request, "get");
      return completedFuture(discovery.handle(request));
    }
    var target = found.get();
    var type = target.type();
    var verb = ResourceHandler.verb(target, request);
    calls.add(
        new CallRecord.Call(
            request.userAgent(),
            verb,
            type.group(),
            type.plural(),
            target.subresource(),
            target.namespace(),
            name(target, request)));
    if (faults.takeError()) {
      throw ApiException.internal("a test asked for it");
    }
    if ((verb.equals("update") || verb.equals("patch")) && faults.takeConflict()) {
      throw ApiException.modified(type, target.name());
    }
    return PodProxy.serves(target)
        ? pods.handle(target, request)
        : completedFuture(handler.handle(target, request));
  }

  private void record(ApiRequest request, String verb) {
    var path = "/" + String.join("/", request.path());
    calls.add(new CallRecord.Call(request.userAgent(), verb, "", path, "", "", ""));
  }

  /** A list or watch whose field selector names one object counts as a request for that object. */
  private static String name(Target target, ApiRequest request) {
    var selector = request.parameter("fieldSelector");
    return target.name().isEmpty() && selector.startsWith(BY_NAME) && selector.indexOf(',') < 0
        ? selector.substring(BY_NAME.length())
        : target.name();
  }
}
