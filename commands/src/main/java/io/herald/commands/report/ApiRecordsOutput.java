package io.herald.commands.report;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.client.ApiRecords;
import io.herald.commands.client.HeraldClient;
import io.herald.view.SpeakerStatuses;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Shows the allocator's Lease and the status objects of Services from the API server ({@link
 * ApiRecords}). The commands print them as a substitute when speakers cannot be reached.
 */
public record ApiRecordsOutput(
    List<Map<String, Object>> leases, List<Map<String, Object>> announcements) {

  public static final ApiRecordsOutput NONE = new ApiRecordsOutput(List.of(), List.of());

  /**
   * Reads the allocator's Lease, and the status objects that name a node whose speaker cannot be
   * reached. If the state of every speaker is known, it reads nothing and returns {@link #NONE}.
   */
  public static ApiRecordsOutput read(
      HeraldClient client, ProgressLine progress, SpeakerStatuses statuses) {
    boolean all = statuses.isAllUnknown();
    return statuses.unknown().isEmpty()
        ? NONE
        : read(client, progress, announcement -> all || statuses.isUnknown(announcement.node()));
  }

  public static ApiRecordsOutput read(
      HeraldClient client, ProgressLine progress, Predicate<ApiRecords.Announcement> wanted) {
    ApiRecords records = client.records();
    records.omissions().forEach(reason -> progress.note("not shown: " + reason));
    return new ApiRecordsOutput(
        records.lease().stream().map(ApiRecordsOutput::row).toList(),
        records.announcements().stream().filter(wanted).map(ApiRecordsOutput::row).toList());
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

  /**
   * Adds the Lease and the status objects to a command's JSON or YAML output as the field {@code
   * recorded}, unless there are none. Returns the same map.
   */
  public Map<String, Object> addTo(Map<String, Object> document) {
    if (!isEmpty()) {
      document.put("recorded", Output.row("leases", leases, "announcements", announcements));
    }
    return document;
  }
}
