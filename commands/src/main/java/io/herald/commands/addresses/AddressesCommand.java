package io.herald.commands.addresses;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.AddressesAnswer;
import io.herald.allocator.explain.AddressesAnswer.Entry;
import io.herald.commands.access.AccessException;
import io.herald.commands.addresses.AddressRows.Announcement;
import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.AllocatorClient;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.model.json.Json;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code herald addresses}: lists the used, reserved, remembered and free addresses. */
@Command(
    name = "addresses",
    description = {
      "Lists who has which address, and what is free.",
      "",
      "Each address has its pool, its Services, the node that announces it, since when, and its open"
          + " connections. The table also has the reserved and remembered addresses, those that"
          + " other hosts occupy, and the free ranges."
    },
    exitCodeList = {
      "0:the addresses were listed",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class AddressesCommand extends ClusterSubcommand {

  @Parameters(arity = "0..1", paramLabel = "POOL", description = "List only this pool.")
  private String pool = "";

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "List only the addresses of this namespace's Services, and no free ranges.")
  private String namespace = "";

  @Mixin private Output output = new Output();

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    // Read the status objects while the speakers answer, because there is one for each Service.
    var announced = CompletableFuture.supplyAsync(() -> announcements(client));
    Speakers speakers = client.speakersAndNodes();
    AllocatorClient allocator = client.allocator(speakers, progress::note);
    Optional<AddressesAnswer> reported = allocator.reportedAddresses();
    AddressesAnswer answer = reported.isPresent() ? reported.get() : allocator.estimatedAddresses();
    List<String> known = answer.pools().stream().map(AddressesAnswer.Pool::pool).toList();
    if (!pool.isEmpty() && !known.contains(pool)) {
      throw new IOException(
          "no pool \"%s\" is in force; the pools are: %s"
              .formatted(pool, known.isEmpty() ? "none" : String.join(", ", known)));
    }
    SpeakerStatuses statuses = speakers.statuses();
    Set<String> unreachable =
        speakers.all().stream()
            .filter(view -> statuses.status(view) == SpeakerStatuses.Status.UNKNOWN)
            .map(SpeakerView::node)
            .collect(Collectors.toSet());
    Map<String, JsonObject> connections = client.connectionsByAddress(speakers);
    print(
        answer,
        reported.isEmpty(),
        new AddressRows(
            speakers.announcers(),
            unreachable,
            connections,
            unreachable.isEmpty() && connections.size() == speakers.answering().size(),
            announced.join()));
    return reported.isPresent() && unreachable.isEmpty() ? SUCCESS : UNKNOWN;
  }

  private void print(AddressesAnswer answer, boolean estimated, AddressRows rows) {
    List<Entry> entries = answer.addresses().stream().filter(this::isWanted).toList();
    List<AddressesAnswer.Pool> pools =
        answer.pools().stream()
            .filter(each -> namespace.isEmpty() && (pool.isEmpty() || each.pool().equals(pool)))
            .toList();
    if (output.isTable()) {
      List<Map<String, Object>> table = new ArrayList<>();
      entries.forEach(entry -> table.add(rows.table(entry)));
      pools.forEach(each -> table.addAll(AddressRows.table(each)));
      Output.table(out(), table);
      if (table.isEmpty()) {
        printLine("No addresses found.");
      }
    } else {
      output.print(
          out(),
          Output.row(
              "addresses", entries.stream().map(rows::json).toList(),
              "pools", pools.stream().map(AddressesCommand::json).toList(),
              "estimated", estimated));
    }
  }

  private static Map<String, Object> json(AddressesAnswer.Pool pool) {
    return Output.row("pool", pool.pool(), "free", pool.free(), "note", pool.note());
  }

  private boolean isWanted(Entry entry) {
    String prefix = namespace + "/";
    return (pool.isEmpty() || entry.pool().equals(pool))
        && (namespace.isEmpty()
            || entry.reservedFor().startsWith(prefix)
            || entry.services().stream().anyMatch(service -> service.startsWith(prefix)));
  }

  /**
   * Returns the creation times of the ServiceL2Status objects, which say since when an address that
   * has never moved is announced. If they cannot be read, those times are unknown.
   */
  private static Map<Announcement, String> announcements(HeraldClient client) {
    Map<Announcement, String> times = new HashMap<>();
    try {
      client
          .cluster()
          .each(
              "/apis/metallb.io/v1beta1/namespaces/" + client.namespace() + "/servicel2statuses",
              Map.of(),
              object -> {
                var status = Json.child(object, "status");
                String service =
                    Json.text(status, "serviceNamespace") + "/" + Json.text(status, "serviceName");
                times.put(
                    new Announcement(service, Json.text(status, "node")),
                    Json.text(object, "metadata", "creationTimestamp"));
              });
      return times;
    } catch (AccessException e) {
      return Map.of();
    }
  }
}
