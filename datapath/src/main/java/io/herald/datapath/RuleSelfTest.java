package io.herald.datapath;

import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.kernel.Kernel;
import io.herald.datapath.kernel.LeasedTable;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.datapath.pods.script.DetourRules;
import io.herald.datapath.pods.script.HoldRules;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.state.StateDocument.Failure;
import io.herald.model.state.StateDocument.SelfTest;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the kernel features that a speaker does not need until a node or a pod fails, so that
 * operators learn of a missing module before then. The test runs at the start, and is repeated
 * until it passes. Thread-safe.
 */
public final class RuleSelfTest implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RuleSelfTest.class);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

  /** The addresses in the tested rules, which are reserved for documentation. */
  private static final List<IpAddress> EXAMPLES =
      List.of(IpAddress.parse("192.0.2.1"), IpAddress.parse("2001:db8::1"));

  private final AddressRules.Options options;
  private final Nft nft;
  private final BooleanSupplier ruledOut;
  private final Loop loop = new Loop("herald-rule-test", this::round);
  private volatile SelfTest result = new SelfTest(false, List.of());

  /**
   * Creates a test, which does nothing until {@link #start} is called.
   *
   * @param ruledOut tells whether the node's data plane rules out the tested features
   */
  public RuleSelfTest(AddressRules.Options options, Nft nft, BooleanSupplier ruledOut) {
    this.ruledOut = ruledOut;
    this.options = options;
    this.nft = nft;
  }

  public void start() {
    loop.start();
  }

  public SelfTest result() {
    return result;
  }

  private void round(Progress progress) throws InterruptedException {
    List<Failure> failures = new ArrayList<>();
    for (Map.Entry<String, AddressRules.Step> test : tests().entrySet()) {
      try {
        test.getValue().run();
      } catch (IOException e) {
        failures.add(new Failure(test.getKey(), Kernel.explain(e, nft)));
      }
    }
    failures.stream()
        .filter(failure -> !result.failures().contains(failure))
        .forEach(
            failure ->
                log.atWarn()
                    .addKeyValue("reason", failure.error())
                    .log("this node cannot " + failure.purpose()));
    result = new SelfTest(true, List.copyOf(failures));
    if (failures.isEmpty()) {
      close();
    } else {
      progress.markIdle();
      TimeUnit.NANOSECONDS.sleep(RETRY_INTERVAL.toNanos());
    }
  }

  /** Returns the test of each enabled feature, by the phrase that describes the feature. */
  private Map<String, AddressRules.Step> tests() {
    if (ruledOut.getAsBoolean()) {
      return Map.of();
    }
    List<IpAddress> addresses =
        EXAMPLES.stream().filter(address -> address.isIpv4() || Kernel.hasIpv6()).toList();
    Map<String, AddressRules.Step> tests = new TreeMap<>();
    if (options.skipDeadPods()) {
      tests.put(
          AddressRules.SKIPPING, () -> check(DetourRules.TABLE, DetourRules.sample(addresses)));
    }
    if (!options.silentNodeTimeout().isZero()) {
      var ports = addresses.stream().map(address -> new HeldPort(address, 1)).toList();
      tests.put(AddressRules.HOLDING, () -> check(HoldRules.TABLE, HoldRules.script(ports)));
    }
    var connection = new TcpConnection(EXAMPLES.get(0), 1, EXAMPLES.get(0), 1);
    tests.put("delete conntrack entries", () -> Conntrack.find(List.of(connection)));
    return tests;
  }

  private void check(String table, String content) throws IOException, InterruptedException {
    new LeasedTable(nft, table, RETRY_INTERVAL).check(content);
  }

  @Override
  public void close() {
    loop.close();
  }
}
