package io.herald.datapath.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.SetChange;
import io.herald.datapath.kernel.script.TableContent;
import io.herald.datapath.local.script.PingRules;
import io.herald.datapath.pods.script.SampleRules;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.AddressSet;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TestProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes the addresses of tables in a real kernel, each test in a new network namespace. */
@NeedsRoot
@Tag("gate")
class LeasedTableIT {

  private static final int CLONE_NEWNET = 0x40000000;
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final MacAddress MAC = new MacAddress(2);
  private static final List<Link> LINKS = List.of(new Link("lo", 1, MAC, true, true, List.of()));

  private interface Body {
    void run() throws Exception;
  }

  @Test
  void pingAddresses_changeInPlace_andMatchAFreshTable() throws Exception {
    inNewNamespace(() -> changeAtRandom(PingRules.TABLE, LeasedTableIT::ping));
  }

  @Test
  void sampledAddresses_changeInPlace_andMatchAFreshTable() throws Exception {
    inNewNamespace(
        () ->
            changeAtRandom(SampleRules.TABLE, addresses -> SampleRules.content(addresses, LINKS)));
  }

  private static void changeAtRandom(String name, Function<AddressSet, TableContent> contentOf)
      throws Exception {
    Random random = new Random(1);
    LeasedTable table = new LeasedTable(Nft.INSTALLED, name, LEASE);
    for (int round = 0; round < 8; round++) {
      TableContent content =
          contentOf.apply(addresses(IntStream.range(0, 900).filter(i -> random.nextBoolean())));

      assertThat(table.sync(content, 0)).as("replaced").isEqualTo(round == 0);

      List<String> changed = list(name);
      new LeasedTable(Nft.INSTALLED, name, LEASE).sync(content, 0);
      assertThat(changed).isEqualTo(list(name));
    }
  }

  @Test
  void table_isReplaced_ifItWasDeleted_orIfTheChangeIsLargeOrNeedsOtherRules() throws Exception {
    inNewNamespace(
        () -> {
          LeasedTable table = new LeasedTable(Nft.INSTALLED, PingRules.TABLE, LEASE);
          table.sync(ping(addresses(IntStream.range(0, 1))), 0);
          Nft.INSTALLED.apply("flush ruleset\n");
          AddressSet many = addresses(IntStream.range(0, 1500));

          for (AddressSet next :
              List.of(addresses(IntStream.range(0, 2)), many, many.limit(1499))) {
            assertThat(table.sync(ping(next), 0)).isTrue();
            assertThat(list(PingRules.TABLE))
                .contains("redirect")
                .containsAll(next.stream().map(IpAddress::toString).toList());
          }
        });
  }

  @Test
  void changeThatTheKernelRefusesInPart_changesNothing() throws Exception {
    inNewNamespace(
        () -> {
          new LeasedTable(Nft.INSTALLED, PingRules.TABLE, LEASE)
              .sync(ping(addresses(IntStream.of(1))), 0);
          List<String> before = list(PingRules.TABLE);
          AddressSet absent = addresses(IntStream.of(2)).limit(1);

          assertThat(
                  Nft.INSTALLED.tryChange(
                      List.of(
                          new SetChange(PingRules.TABLE, "addresses4", AddressSet.EMPTY, absent),
                          new SetChange(PingRules.TABLE, "open4", absent, AddressSet.EMPTY))))
              .isFalse();

          assertThat(list(PingRules.TABLE)).isEqualTo(before);
        });
  }

  /** Returns an address of each IP family for each number. */
  private static AddressSet addresses(IntStream numbers) {
    return AddressSet.copyOf(
        numbers
            .boxed()
            .flatMap(i -> Stream.of("198.18." + i / 256 + "." + i % 256, "2001:db8::1:" + i))
            .map(IpAddress::parse)
            .toList());
  }

  private static TableContent ping(AddressSet addresses) {
    List<NodeRulesAddress> entries =
        addresses.stream()
            .map(
                address ->
                    new NodeRulesAddress(
                        address,
                        false,
                        List.of(Cidr.parse(address.isIpv4() ? "0.0.0.0/0" : "::/0")),
                        List.of(),
                        Optional.empty()))
            .toList();
    return PingRules.content(
        AddressMap.of(entries, NodeRulesAddress::address),
        List.of(new Device("lo", 1, MAC, Map.of())));
  }

  /** Returns the sorted words of a table's listing, without the time that its lease has left. */
  private static List<String> list(String table) {
    String text = TestProcess.of("/usr/sbin/nft", "list table " + table).run().orThrow();
    return Stream.of(text.replaceAll("expires \\w+", "").split("[\\s,]+", -1)).sorted().toList();
  }

  /**
   * Runs the body on a thread whose sockets and child processes are in a namespace of their own.
   */
  private static void inNewNamespace(Body body) throws Exception {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              var unshare =
                  NativeLibrary.getInstance(Platform.C_LIBRARY_NAME).getFunction("unshare");
              assertThat(unshare.invokeInt(new Object[] {CLONE_NEWNET})).isZero();
              body.run();
              return true;
            });
    new Thread(task).start();
    task.get();
  }
}
