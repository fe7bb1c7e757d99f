package io.herald.datapath.kernel;

import io.herald.datapath.kernel.script.TableContent;
import io.herald.datapath.kernel.script.Template;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * An nftables table that stops working when the speaker is gone. It is replaced as a whole, unless
 * only the addresses in its sets change. Its rules match only while the set {@code lease} has an
 * element. That element has a timeout, and the speaker keeps renewing it. Not thread-safe.
 */
public final class LeasedTable {
  /**
   * How long after a load or a renewal {@link #sync} begins to check that the nftables table still
   * exists.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final int RENEWALS_PER_LEASE = 10;

  private final Nft nft;
  private final String name;
  private final String declarations;
  private final Duration renewalInterval;

  /**
   * The content that is loaded in the kernel. The Optional is empty while that is unknown, which is
   * at startup and after a failure.
   */
  private Optional<TableContent> loaded = Optional.empty();

  private long renewedAt;

  public LeasedTable(Nft nft, String name, Duration lease) {
    this.nft = nft;
    this.name = name;
    renewalInterval = lease.dividedBy(RENEWALS_PER_LEASE);
    declarations =
        "add table %1$s\nadd set %1$s lease { type pkt_type; flags timeout; timeout %2$ds; }\n"
            .formatted(name, lease.toSeconds());
  }

  /** Does the same as {@link #sync(TableContent, long)} for a table that is only a script. */
  public boolean sync(String rules, long now) throws IOException, InterruptedException {
    return sync(TableContent.of(rules), now);
  }

  /**
   * Makes the nftables table contain the given sets and chains, or deletes the table if {@code
   * content} is empty. Returns true if the table was replaced or deleted, and false if it needed at
   * most other addresses in its sets and a renewal of its timeout.
   */
  public boolean sync(TableContent content, long now) throws IOException, InterruptedException {
    if (updateSets(content) && (content.isEmpty() || renew(now))) {
      return false;
    }
    loaded = Optional.empty();
    String deletion = Template.deletion(Set.of(name));
    if (content.isEmpty()) {
      nft.apply(deletion);
    } else {
      nft.apply(deletion + declarations + lease("add") + content.script(name), leaseSet());
    }
    loaded = Optional.of(content);
    renewedAt = now;
    return true;
  }

  /**
   * Brings the loaded table to this content if that needs no other rules, and returns whether it
   * has.
   */
  private boolean updateSets(TableContent content) {
    TableContent before = loaded.filter(content::hasRulesOf).orElse(null);
    if (before == null
        || !(before.equals(content) || nft.tryChange(content.changesSince(before, name)))) {
      return false;
    }
    loaded = Optional.of(content);
    return true;
  }

  /**
   * Has the kernel check a table with this content, without loading it. The check uses another
   * table name, so that the loaded rules cannot conflict with it.
   */
  public void check(String content) throws IOException, InterruptedException {
    nft.check((declarations + content).replace(name, name + "-test"));
  }

  /**
   * Renews the timeout that keeps the table's rules working, if that is due. Returns false if the
   * table must be loaded again, because it was deleted or the timeout has already expired.
   */
  private boolean renew(long now) throws InterruptedException {
    try {
      long age = now - renewedAt;
      if (age >= CHECK_INTERVAL.toNanos()
          && (age >= renewalInterval.toNanos() || !nft.isKnownToExist(name))) {
        nft.apply(declarations + lease("delete") + lease("add"), leaseSet());
        renewedAt = now;
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private String lease(String verb) {
    return verb + " element " + leaseSet() + " { host }\n";
  }

  private String leaseSet() {
    return name + " lease";
  }
}
