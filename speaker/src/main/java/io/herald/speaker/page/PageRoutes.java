package io.herald.speaker.page;

import akka.actor.ExtendedActorSystem;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.ExceptionHandler;
import akka.http.javadsl.server.Route;
import akka.management.javadsl.ManagementRouteProvider;
import akka.management.javadsl.ManagementRouteProviderSettings;
import io.herald.bootstrap.forming.FormingSetup;
import io.herald.speaker.http.Access;
import io.herald.speaker.http.RoutesSetup;
import io.herald.view.PageFile;
import java.util.List;

/**
 * Serves the status page at {@code /herald/ui/}. Akka Management creates this class by reflection,
 * because {@code herald-akka.conf} names it.
 */
public final class PageRoutes extends AllDirectives implements ManagementRouteProvider {
  private static final List<HttpHeader> HEADERS =
      PageFile.HEADERS.entrySet().stream()
          .map(header -> (HttpHeader) RawHeader.create(header.getKey(), header.getValue()))
          .toList();

  private final Access access;
  private final Overview overview;

  public PageRoutes(ExtendedActorSystem system) {
    var setup = RoutesSetup.of(system);
    access = new Access(setup.keys());
    var settings = FormingSetup.of(system).settings();
    var rosters = new RosterCache(withNodes -> Roster.read(settings, withNodes), System::nanoTime);
    overview =
        new Overview(
            system, setup.network(), setup.cluster(), setup.state(), setup.keys(), rosters);
  }

  @Override
  public Route routes(ManagementRouteProviderSettings settings) {
    return pathPrefix(
        "herald",
        () ->
            pathPrefix(
                "ui",
                () ->
                    get(
                        () ->
                            access.guarded(
                                () ->
                                    respondWithHeaders(
                                        HEADERS, () -> concat(folder(), inside()))))));
  }

  /**
   * Serves the HTML page at {@code ui/}, and redirects {@code ui} there. The trailing slash is
   * needed because the page's links are relative, which lets it work behind the API server's proxy.
   */
  private Route folder() {
    return concat(
        pathEnd(() -> redirect(Uri.create("ui/"), StatusCodes.PERMANENT_REDIRECT)),
        pathSingleSlash(() -> file(PageFile.INDEX)));
  }

  private Route inside() {
    return concat(
        path(PageFile.STYLE.path(), () -> file(PageFile.STYLE)),
        path(PageFile.SCRIPT.path(), () -> file(PageFile.SCRIPT)),
        path(PageFile.DATA, this::data));
  }

  /**
   * Serves the cluster's state. A starting speaker responds with 503 instead, so that {@code herald
   * ui} asks another speaker, and a browser keeps the data that it has.
   */
  private Route data() {
    return handleExceptions(
        ExceptionHandler.newBuilder()
            .match(
                Overview.StartingException.class,
                e -> complete(StatusCodes.SERVICE_UNAVAILABLE, e.getMessage() + "\n"))
            .build(),
        () ->
            onSuccess(
                overview.snapshot(),
                cluster ->
                    complete(HttpEntities.create(ContentTypes.APPLICATION_JSON, cluster + "\n"))));
  }

  private Route file(PageFile file) {
    String[] type = file.type().split("/");
    ContentType content =
        MediaTypes.customWithOpenCharset(type[0], type[1], new java.util.HashMap<>(), false)
            .toContentType(HttpCharsets.UTF_8);
    return complete(HttpEntities.create(content, PageResources.read(file)));
  }
}
