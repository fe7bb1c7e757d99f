package io.herald.datapath.features;

import io.herald.datapath.Nft;
import io.herald.datapath.rules.Ruleset;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * An nftables table that is replaced as a whole. Its rules test the set {@code lease}, so they stop
 * working when no speaker renews it. Not thread-safe.
 */
final class LeasedTable {
  /** A deleted table is noticed within this time. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final int RENEWALS_PER_LEASE = 10;

  private final Nft nft;
  private final String name;
  private final String declarations;
  private final Duration renewalInterval;

  /** The content in the kernel; unknown at first and after a failure. */
  private Optional<String> loaded = Optional.empty();

  private long renewedAt;

  LeasedTable(Nft nft, String name, Duration lease) {
    this.nft = nft;
    this.name = name;
    renewalInterval = lease.dividedBy(RENEWALS_PER_LEASE);
    declarations =
        "add table %1$s\nadd set %1$s lease { type pkt_type; flags timeout; timeout %2$ds; }\n"
            .formatted(name, lease.toSeconds());
  }

  /**
   * Loads or renews the content, and returns whether it was loaded. Without any, there is no table.
   */
  boolean sync(String content, long now) throws IOException, InterruptedException {
    if (loaded.equals(Optional.of(content)) && (content.isEmpty() || renew(now))) {
      return false;
    }
    loaded = Optional.empty();
    String deletion = Ruleset.deletion(Set.of(name));
    if (content.isEmpty()) {
      nft.apply(deletion);
    } else {
      nft.apply(deletion + declarations + lease("add") + content, leaseSet());
    }
    loaded = Optional.of(content);
    renewedAt = now;
    return true;
  }

  /** Returns false if the table was deleted or its lease has expired. */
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
