package io.herald.speaker.http;

import akka.actor.ExtendedActorSystem;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.Directives;
import akka.http.javadsl.server.Route;
import akka.management.javadsl.ManagementRouteProvider;
import akka.management.javadsl.ManagementRouteProviderSettings;
import com.google.gson.JsonObject;
import io.herald.allocator.explain.AddressList;
import io.herald.allocator.explain.LastDecision;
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
import io.herald.model.state.StateSection;
import io.herald.runtime.threads.Threads;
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
 * Adds Herald's routes to the management port. Akka Management creates this class by reflection,
 * because {@code herald-akka.conf} names it.
 *
 * <ul>
 *   <li>{@code /metrics}: the metrics in Prometheus text format; without the token, only the public
 *       ones
 *   <li>{@code /state}: everything that this speaker knows, as JSON
 *   <li>{@code /herald/bgp}: the node's BGP sessions and routes
 *   <li>{@code /herald/decision}: the reasons for the allocator's last decisions, for commands such
 *       as {@code explain}
 *   <li>{@code /herald/test}: a test of a Service through its owner, for {@code explain}
 *   <li>{@code /herald/cluster}: a summary of this speaker's Akka cluster, for speakers outside it
 * </ul>
 */
public final class HeraldRoutes extends AllDirectives implements ManagementRouteProvider {
  /**
   * The readiness conditions that hold once this speaker has published its report and received the
   * plan. It has then finished joining, and the next speaker in the join queue may start to join.
   */
  private static final Set<String> STANDBY_CONDITIONS = Set.of("lane", "plan");

  /**
   * The threads that compute the responses that need a token. Reading the nftables counters for
   * {@code /state} can block for seconds, which must not occupy a thread that the announcers or the
   * health checks need.
   */
  private static final Executor RENDERER = Threads.pool("herald-pages", 2, 256);

  private final StateRegistry state;
  private final QueuePlace queue;
  private final PrometheusRegistry metrics;
  private final ClusterView cluster;
  private final SpeakerKeys keys;
  private final Access access;
  private final TokenlessScrapes tokenless = new TokenlessScrapes(System::nanoTime);

  public HeraldRoutes(ExtendedActorSystem system) {
    var setup = RoutesSetup.of(system);
    this.state = setup.state();
    this.metrics = setup.metrics();
    this.cluster = setup.cluster();
    this.queue = setup.queue();
    this.keys = setup.keys();
    this.access = new Access(keys);
    state.problems("scrapes", tokenless::problems);
  }

  @Override
  public Route routes(ManagementRouteProviderSettings settings) {
    return concat(
        new MetricsRoute(metrics, this::getsAllMetrics).route(),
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
                    path("test", () -> get(() -> access.guarded(() -> parameterMap(this::test)))),
                    path("bgp", () -> get(() -> access.guarded(() -> render(this::bgp)))))));
  }

  private boolean getsAllMetrics(HttpRequest request) {
    boolean allowed = access.mayReadAllMetrics(request);
    if (!allowed) {
      tokenless.record(request);
    }
    return allowed;
  }

  private static Route render(Supplier<Route> page) {
    return Directives.onSuccess(CompletableFuture.supplyAsync(page, RENDERER), route -> route);
  }

  /**
   * Serves {@code /state} with the sections that the parameters {@code ?section=NAME} name. Without
   * such a parameter, it serves all sections that are cheap to compute.
   */
  private Route state() {
    return parameterList("section", names -> render(() -> state(names)));
  }

  private Route state(List<String> names) {
    JsonObject sections = new JsonObject();
    (names.isEmpty() ? state.state() : state.state(StateSection.withLabels(names)))
        .forEach(sections::add);
    return json(sections);
  }

  /**
   * Serves {@code /herald/decision} from the input of the allocator's last run. With the parameter
   * {@code service}, the response explains the decisions about that Service. With {@code
   * addresses}, it lists all addresses and free ranges. Otherwise it says where each address
   * belongs, assuming that the node named by the optional parameter {@code without} is gone. The
   * status is 404 if this speaker's allocator has made no decision or does not know the Service.
   */
  private Route decision(Map<String, String> query) {
    LastDecision last = state.lastDecision();
    return last.pass()
        .<Record>flatMap(
            pass ->
                query.containsKey("service")
                    ? ServiceExplainer.explain(
                        pass,
                        new ServiceKey(
                            query.getOrDefault("namespace", "default"), query.get("service")),
                        last::moves)
                    : Optional.of(
                        query.containsKey("addresses")
                            ? new AddressList(pass).answer(last::moves)
                            : PlacementAnswer.of(pass, query.getOrDefault("without", ""))))
        .map(answer -> json(Json.object(Json.field("decision", Records.write(answer)))))
        .orElseGet(() -> complete(StatusCodes.NOT_FOUND));
  }

  private Route test(Map<String, String> query) {
    return onSuccess(
        state.serviceTests().run(query),
        answer -> json(Json.object(Json.field("test", Records.write(answer)))));
  }

  /**
   * Serves the section {@code bgp} of {@code /state}, or the status 404 if this node has no BGP
   * router.
   */
  private Route bgp() {
    return state.state(Set.of(StateSection.BGP)).get(StateSection.BGP.label())
            instanceof JsonObject router
        ? json(router)
        : complete(StatusCodes.NOT_FOUND);
  }

  /**
   * Serves the identity and the members of this speaker's Akka cluster to two kinds of clients.
   *
   * <p>A request with a nonce comes from a speaker that has to decide whether to leave its own
   * cluster and join this one. The response is therefore signed together with the nonce, if the
   * speakers have a key. The client's address is recorded so that this speaker queries it in turn,
   * because this cluster may be the one that has to yield.
   *
   * <p>A request without a nonce gets a header with this speaker's state in the join queue, which
   * tells the next speaker whether it may start to join.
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
              // Record the client so that this speaker requests its cluster summary in return. Skip
              // a link-local address, because no speaker has one and a URL cannot hold its zone.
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
