package io.herald.datapath.kernel;

import io.herald.datapath.kernel.script.Template;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * An nftables table that is always replaced as a whole, and that stops working when the speaker is
 * gone. Its rules match only while the set {@code lease} has an element. That element has a
 * timeout, and the speaker keeps renewing it. Not thread-safe.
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
   * The script that is loaded in the kernel. The Optional is empty while that is unknown, which is
   * at startup and after a failure.
   */
  private Optional<String> loaded = Optional.empty();

  private long renewedAt;

  public LeasedTable(Nft nft, String name, Duration lease) {
    this.nft = nft;
    this.name = name;
    renewalInterval = lease.dividedBy(RENEWALS_PER_LEASE);
    declarations =
        "add table %1$s\nadd set %1$s lease { type pkt_type; flags timeout; timeout %2$ds; }\n"
            .formatted(name, lease.toSeconds());
  }

  /**
   * Makes the nftables table contain the given sets and chains, or deletes the table if {@code
   * content} is empty. Returns true if the table was replaced or deleted, and false if it needed at
   * most a renewal of its timeout.
   */
  public boolean sync(String content, long now) throws IOException, InterruptedException {
    if (loaded.equals(Optional.of(content)) && (content.isEmpty() || renew(now))) {
      return false;
    }
    loaded = Optional.empty();
    String deletion = Template.deletion(Set.of(name));
    if (content.isEmpty()) {
      nft.apply(deletion);
    } else {
      nft.apply(deletion + declarations + lease("add") + content, leaseSet());
    }
    loaded = Optional.of(content);
    renewedAt = now;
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
