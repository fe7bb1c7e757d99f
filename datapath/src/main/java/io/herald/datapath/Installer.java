package io.herald.datapath;

import io.herald.datapath.rules.Ruleset;
import io.herald.datapath.rules.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Syncs the kernel's tables with a target. Not thread-safe; times are {@link System#nanoTime}. */
final class Installer {
  private static final Logger log = LoggerFactory.getLogger(Installer.class);

  /** The time between checks that the tables still exist. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private sealed interface State {}

  /**
   * The state at startup and after a failure, in which the kernel's tables may have any content.
   * They are replaced or deleted, and never read back.
   */
  private record Unknown() implements State {}

  /** The state in which the kernel has none of the {@code herald-spread-N} tables. */
  private record Removed() implements State {}

  /** The state in which the kernel has accepted every script that the ruleset has produced. */
  private record InSync(Ruleset ruleset, long renewedAt) implements State {}

  private final Nft nft;
  private State state = new Unknown();
  private long checkedAt;

  Installer(Nft nft) {
    this.nft = nft;
  }

  /** The ruleset through which packets pass, if it is this process's. */
  Optional<Ruleset> activeRuleset() {
    return state instanceof InSync inSync && inSync.ruleset().isHooked()
        ? Optional.of(inSync.ruleset())
        : Optional.empty();
  }

  /** Applies one transaction if any is needed, and returns whether the target is reached. */
  boolean step(Target target, long now) throws IOException, InterruptedException {
    if (target.schema().devices().isEmpty()) {
      remove();
      return true;
    }
    State before = state;
    // The ruleset records a change before the kernel has accepted it. If anything below fails, the
    // state therefore stays Unknown, and the next step starts over with new tables.
    state = new Unknown();
    InSync current =
        before instanceof InSync inSync && inSync.ruleset().schema().equals(target.schema())
            ? inSync
            : new InSync(new Ruleset(target.schema(), existing()), now);
    Ruleset ruleset = current.ruleset();
    String declarations = ruleset.redeclaration();
    Optional<String> script = ruleset.advanceToward(target);
    if (script.isPresent()) {
      nft.apply(declarations + script.get(), ruleset.leaseSet());
    }
    // The check comes second, because the transaction may be the one that skips a dead node.
    if (isLost(ruleset, now)) {
      return false;
    }
    if (ruleset.isHooked()
        && now - current.renewedAt() >= ruleset.schema().renewalInterval().toNanos()) {
      nft.apply(declarations + ruleset.renewal(), ruleset.leaseSet());
      current = new InSync(ruleset, now);
    }
    state = current;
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
    if (!(state instanceof Removed)) {
      state = new Unknown();
      Set<String> tables = nft.tables();
      if (!tables.isEmpty()) {
        nft.apply(Ruleset.deletion(tables));
        log.info("removed the rules that pass packets between nodes");
      }
      state = new Removed();
    }
  }
}
