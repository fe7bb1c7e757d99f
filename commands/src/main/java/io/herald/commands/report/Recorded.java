package io.herald.commands.report;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.client.ApiRecords;
import io.herald.commands.client.HeraldClient;
import io.herald.speaker.status.SpeakerStatuses;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The {@link ApiRecords} that a command shows in place of the speakers' answers. */
public record Recorded(List<Map<String, Object>> leases, List<Map<String, Object>> announcements) {

  public static final Recorded NONE = new Recorded(List.of(), List.of());

  /** Reads the records about the speakers whose state is unknown, if there are any. */
  public static Recorded read(
      HeraldClient client, ProgressLine progress, SpeakerStatuses statuses) {
    boolean all = statuses.isAllUnknown();
    return statuses.unknown().isEmpty()
        ? NONE
        : read(client, progress, announcement -> all || statuses.isUnknown(announcement.node()));
  }

  public static Recorded read(
      HeraldClient client, ProgressLine progress, Predicate<ApiRecords.Announcement> wanted) {
    ApiRecords records = client.records();
    records.omissions().forEach(reason -> progress.note("not shown: " + reason));
    return new Recorded(
        records.lease().stream().map(Recorded::row).toList(),
        records.announcements().stream().filter(wanted).map(Recorded::row).toList());
  }

  private static Map<String, Object> row(ApiRecords.Lease lease) {
    return Output.row("lease", lease.name(), "holder", lease.holder(), "renewed", lease.renewed());
  }

  private static Map<String, Object> row(ApiRecords.Announcement entry) {
    return Output.row("service", entry.service(), "node", entry.node(), "source", entry.kind());
  }

  private boolean isEmpty() {
    return leases.isEmpty() && announcements.isEmpty();
  }

  public void print(PrintWriter out) {
    if (!isEmpty()) {
      out.println();
      out.println("Last recorded in the API server (current while the Lease is being renewed):");
      Output.section(out, leases);
      Output.section(out, announcements);
    }
  }

  /** Adds the field {@code recorded} to a document of JSON or YAML, if there are records. */
  public Map<String, Object> addTo(Map<String, Object> document) {
    if (!isEmpty()) {
      document.put("recorded", Output.row("leases", leases, "announcements", announcements));
    }
    return document;
  }
}
