package io.herald.speaker.http;

import akka.actor.ExtendedActorSystem;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.Directives;
import akka.http.javadsl.server.Route;
import akka.management.javadsl.ManagementRouteProvider;
import akka.management.javadsl.ManagementRouteProviderSettings;
import com.google.gson.JsonObject;
import io.herald.allocator.explain.PlacementAnswer;
import io.herald.allocator.explain.ServiceExplainer;
import io.herald.bootstrap.forming.QueuePlace;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.bootstrap.merge.SummaryClient;
import io.herald.bootstrap.merge.SummaryFormat;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.threads.Threads;
import io.herald.speaker.metrics.Exposition;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Adds Herald's routes to Akka Management, as configured in {@code herald-akka.conf}: {@code
 * /metrics} (Prometheus text format), {@code /state} (this speaker's view, as JSON), {@code
 * /herald/bgp} (the node's BGP sessions and routes), {@code /herald/decision} (for the commands)
 * and {@code /herald/cluster} (for speakers of another Akka cluster).
 */
public final class HeraldRoutes extends AllDirectives implements ManagementRouteProvider {
  private static final ContentType METRICS =
      MediaTypes.TEXT_PLAIN.toContentType(HttpCharsets.UTF_8);

  /** The readiness conditions that joining fulfils. */
  private static final Set<String> STANDBY_CONDITIONS = Set.of("lane", "plan");

  /**
   * A page may wait for nft, and must not take a thread from the announcers or the probes
   * meanwhile.
   */
  private static final Executor RENDERER = Threads.pool("herald-pages", 2, 256);

  private final StateRegistry state;
  private final QueuePlace queue;
  private final PrometheusRegistry metrics;
  private final ClusterView cluster;
  private final SpeakerKeys keys;
  private final Access access;

  public HeraldRoutes(ExtendedActorSystem system) {
    var setup = RoutesSetup.of(system);
    this.state = setup.state();
    this.metrics = setup.metrics();
    this.cluster = setup.cluster();
    this.queue = setup.queue();
    this.keys = setup.keys();
    this.access = new Access(keys);
  }

  @Override
  public Route routes(ManagementRouteProviderSettings settings) {
    return concat(
        metrics(metrics),
        path("state", () -> get(() -> access.guarded(this::state))),
        pathPrefix(
            "herald",
            () ->
                concat(
                    path("cluster", () -> get(this::cluster)),
                    path(
                        "decision",
                        () ->
                            get(
                                () ->
                                    access.guarded(
                                        () ->
                                            parameterMap(query -> render(() -> decision(query)))))),
                    path("bgp", () -> get(() -> access.guarded(() -> render(this::bgp)))))));
  }

  /** Returns only {@code /metrics}, which is also served on a separate port. */
  static Route metrics(PrometheusRegistry metrics) {
    return Directives.path(
        "metrics",
        () ->
            Directives.get(
                () ->
                    render(
                        () ->
                            Directives.complete(
                                HttpEntities.create(METRICS, Exposition.scrape(metrics))))));
  }

  private static Route render(Supplier<Route> page) {
    return Directives.onSuccess(CompletableFuture.supplyAsync(page, RENDERER), route -> route);
  }

  /** Serves all sections, or those named by one or more {@code ?section=NAME} parameters. */
  private Route state() {
    return parameterList("section", names -> render(() -> state(names)));
  }

  private Route state(List<String> names) {
    JsonObject sections = new JsonObject();
    (names.isEmpty() ? state.state() : state.state(Set.copyOf(names))).forEach(sections::add);
    return json(sections);
  }

  /** Explains one Service, or else places all addresses, possibly without one node. */
  private Route decision(Map<String, String> query) {
    return state
        .lastPass()
        .<Record>flatMap(
            pass ->
                query.containsKey("service")
                    ? ServiceExplainer.explain(
                        pass,
                        new ServiceKey(
                            query.getOrDefault("namespace", "default"), query.get("service")))
                    : Optional.of(PlacementAnswer.of(pass, query.getOrDefault("without", ""))))
        .map(answer -> json(Json.object(Json.field("decision", Records.write(answer)))))
        .orElseGet(() -> complete(StatusCodes.NOT_FOUND));
  }

  /** Serves the {@code bgp} section of {@code /state}, which a node without FRR lacks. */
  private Route bgp() {
    return state.state(Set.of("bgp")).get("bgp") instanceof JsonObject router
        ? json(router)
        : complete(StatusCodes.NOT_FOUND);
  }

  /**
   * Speakers act on this response, so it is signed together with the request's nonce. The caller is
   * a speaker of another cluster and is queried in turn, because either side may have to rejoin.
   */
  private Route cluster() {
    String body = text(SummaryFormat.write(cluster.own()));
    return extractRequest(
        request -> {
          Optional<String> nonce =
              request
                  .getHeader(SummaryClient.NONCE)
                  .map(HttpHeader::value)
                  .filter(SummaryClient::isNonce);
          if (nonce.isEmpty()) {
            boolean standby =
                cluster.own().identity().isPresent()
                    && Collections.disjoint(state.notReady().keySet(), STANDBY_CONDITIONS);
            return respondWithHeader(
                RawHeader.create(QueuePlace.HEADER, queue.state(standby).name()), () -> json(body));
          }
          request
              .getAttribute(AttributeKeys.remoteAddress)
              .flatMap(RemoteAddress::getAddress)
              // No speaker has a link-local address, and a URL cannot hold its zone.
              .filter(asking -> !asking.isLinkLocalAddress())
              .ifPresent(asking -> cluster.recordRequester(asking.getHostAddress()));
          return keys.areUsed()
              ? respondWithHeader(
                  RawHeader.create(
                      SummaryClient.SIGNATURE, keys.current().sign(nonce.get() + body)),
                  () -> json(body))
              : json(body);
        });
  }

  private static String text(JsonObject object) {
    return object + "\n";
  }

  private Route json(JsonObject object) {
    return json(text(object));
  }

  private Route json(String body) {
    return complete(HttpEntities.create(ContentTypes.APPLICATION_JSON, body));
  }
}
