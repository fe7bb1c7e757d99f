package io.herald.datapath;

import io.herald.datapath.rules.Ruleset;
import io.herald.datapath.rules.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Syncs the kernel's tables with a target. Not thread-safe; times are {@link System#nanoTime}. */
final class Installer {
  private static final Logger log = LoggerFactory.getLogger(Installer.class);

  /** The time between checks that the tables still exist. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private final Nft nft;
  private @Nullable Ruleset ruleset;
  private boolean removed;
  private long checkedAt;
  private long renewedAt;

  Installer(Nft nft) {
    this.nft = nft;
  }

  /** The ruleset through which packets pass, if it is this process's. */
  Optional<Ruleset> activeRuleset() {
    return Optional.ofNullable(ruleset).filter(Ruleset::isHooked);
  }

  /** Applies one transaction if any is needed, and returns whether the target is reached. */
  boolean step(Target target, long now) throws IOException, InterruptedException {
    if (target.schema().devices().isEmpty()) {
      remove();
      return true;
    }
    removed = false;
    Ruleset current = ruleset;
    // A failure below leaves the kernel's state unknown, and the next step starts a new generation.
    ruleset = null;
    if (current == null || !current.schema().equals(target.schema())) {
      current = new Ruleset(target.schema(), existing());
      renewedAt = now;
    }
    String declarations = current.redeclaration();
    Optional<String> script = current.next(target);
    if (script.isPresent()) {
      nft.apply(declarations + script.get(), current.leaseSet());
    }
    // The check comes second, because the transaction may be the one that skips a dead node.
    if (isLost(current, now)) {
      return false;
    }
    if (current.isHooked() && now - renewedAt >= current.schema().renewalInterval().toNanos()) {
      nft.apply(declarations + current.renewal(), current.leaseSet());
      renewedAt = now;
    }
    ruleset = current;
    return script.isEmpty();
  }

  /** Has the next step check that the tables still exist. */
  void checkSoon() {
    checkedAt -= CHECK_INTERVAL.toNanos();
  }

  private Set<String> existing() throws IOException, InterruptedException {
    Set<String> tables = nft.tables();
    log.atInfo()
        .addKeyValue("replacing", tables)
        .log("loading the rules that pass packets between nodes");
    return tables;
  }

  private boolean isLost(Ruleset current, long now) throws IOException, InterruptedException {
    if (now - checkedAt < CHECK_INTERVAL.toNanos()) {
      return false;
    }
    checkedAt = now;
    return !current.exists(nft::isKnownToExist) && !current.exists(nft.tables()::contains);
  }

  /** Deletes all of Herald's tables. */
  void remove() throws IOException, InterruptedException {
    ruleset = null;
    if (!removed) {
      Set<String> tables = nft.tables();
      if (!tables.isEmpty()) {
        nft.apply(Ruleset.deletion(tables));
        log.info("removed the rules that pass packets between nodes");
      }
      removed = true;
    }
  }
}
