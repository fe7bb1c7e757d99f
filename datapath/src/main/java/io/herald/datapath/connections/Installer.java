package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.Target;
import io.herald.datapath.connections.script.Ruleset;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.script.Template;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the kernel's {@code herald-spread-N} nftables tables to a {@link Target}, one transaction
 * at a time, and renews the rules before they expire.
 *
 * <p>The content of the tables is never read back. After a restart, a failure or a change of the
 * target's layout, the installer fills a new set of tables and then swaps it for the old set. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class Installer {
  private static final Logger log = LoggerFactory.getLogger(Installer.class);

  /**
   * The time between checks that Herald's nftables tables still exist, since {@code nft flush
   * ruleset} deletes them.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private sealed interface State {}

  /**
   * The state at startup and after a failure, in which Herald's nftables tables may have any
   * content. The next step replaces or deletes them without reading them.
   */
  private record Unknown() implements State {}

  /** The state in which the kernel has none of the {@code herald-spread-N} tables. */
  private record Removed() implements State {}

  /**
   * The state in which the kernel has accepted every script that the ruleset has produced.
   *
   * @param renewedAt when the timeouts that keep the nftables rules working were last renewed
   */
  private record InSync(Ruleset ruleset, long renewedAt) implements State {}

  private final Nft nft;
  private State state = new Unknown();
  private long checkedAt;

  Installer(Nft nft) {
    this.nft = nft;
  }

  /**
   * Returns the ruleset that currently handles this node's packets, if this process has loaded it.
   * The result is empty while new tables are still being filled, and after a failure.
   */
  Optional<Ruleset> activeRuleset() {
    return state instanceof InSync inSync && inSync.ruleset().isHooked()
        ? Optional.of(inSync.ruleset())
        : Optional.empty();
  }

  /**
   * Applies the next nftables transaction toward the target, and renews the rules if they are due.
   * A target without interfaces deletes the tables. Returns true if the kernel matches the target,
   * and false if another call is needed.
   */
  boolean step(Target target, long now) throws IOException, InterruptedException {
    if (target.layout().devices().isEmpty()) {
      remove();
      return true;
    }
    State before = state;
    // Assume the state Unknown until this step has succeeded, because the Ruleset records a change
    // before the kernel has accepted it. After a failure, the next step thus starts over with new
    // nftables tables.
    state = new Unknown();
    InSync current =
        before instanceof InSync inSync && inSync.ruleset().layout().equals(target.layout())
            ? inSync
            : new InSync(new Ruleset(target.layout(), existingTables()), now);
    Ruleset ruleset = current.ruleset();
    ruleset.offerAddresses(target, nft::tryChange);
    String declarations = ruleset.redeclaration();
    Optional<String> script = ruleset.advanceToward(target);
    if (script.isPresent()) {
      nft.apply(declarations + script.get(), ruleset.leaseSet());
    }
    // Check that the tables still exist only after the transaction, which may be the urgent one
    // that stops sending packets to a dead node.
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

  /** Makes the next call of {@link #step} check that Herald's nftables tables still exist. */
  void checkSoon() {
    checkedAt -= CHECK_INTERVAL.toNanos();
  }

  private Set<String> existingTables() throws IOException, InterruptedException {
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

  /** Deletes all {@code herald-spread-N} nftables tables, including those of earlier speakers. */
  void remove() throws IOException, InterruptedException {
    if (!(state instanceof Removed)) {
      state = new Unknown();
      Set<String> tables = nft.tables();
      if (!tables.isEmpty()) {
        nft.apply(Template.deletion(tables));
        log.info("removed the rules that pass packets between nodes");
      }
      state = new Removed();
    }
  }
}
