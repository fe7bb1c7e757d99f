package io.herald.model.snapshot;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ready endpoints of one EndpointSlice. The allocator holds the endpoints of the whole cluster,
 * so to save memory they are packed into one array, and node and port names are replaced by their
 * {@linkplain Hashes#name hashes}.
 */
public final class ReadyPods {
  /**
   * A ready endpoint of a Service.
   *
   * @param node the {@linkplain Hashes#name hash} of the name of the endpoint's node
   */
  public record Pod(IpAddress address, long node) {}

  private static final int WORDS_PER_POD = 3;

  private final IpFamily family;
  private final Map<Long, Integer> ports;
  private final boolean hinted;
  private final long[] pods;

  /**
   * Creates the compact form of an EndpointSlice's ready endpoints.
   *
   * @param pods at least one endpoint, all of the same IP family
   * @param ports the pods' port numbers, by the hash of each port's name
   * @param hinted whether topology hints make kube-proxy prefer some of the pods
   */
  public ReadyPods(List<Pod> pods, Map<Long, Integer> ports, boolean hinted) {
    family = pods.get(0).address().family();
    this.ports = Map.copyOf(ports);
    this.hinted = hinted;
    this.pods =
        pods.stream()
            .sorted(Comparator.comparing(Pod::address))
            .flatMapToLong(
                pod -> LongStream.of(pod.address().high(), pod.address().low(), pod.node()))
            .toArray();
  }

  public IpFamily family() {
    return family;
  }

  public boolean hinted() {
    return hinted;
  }

  public int size() {
    return pods.length / WORDS_PER_POD;
  }

  public int portCount() {
    return ports.size();
  }

  /** Returns whether {@code other} has all ports of these pods, and at least one more. */
  public boolean hasFewerPortsThan(ReadyPods other) {
    return ports.size() < other.ports.size() && other.ports.keySet().containsAll(ports.keySet());
  }

  /** Returns the port on which the pods listen for the Service port whose name has this hash. */
  public Optional<Integer> port(long name) {
    return Optional.ofNullable(ports.get(name));
  }

  public Stream<Pod> pods() {
    return IntStream.range(0, size())
        .map(i -> i * WORDS_PER_POD)
        .mapToObj(at -> new Pod(new IpAddress(family, pods[at], pods[at + 1]), pods[at + 2]));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReadyPods that
        && family == that.family
        && hinted == that.hinted
        && ports.equals(that.ports)
        && Arrays.equals(pods, that.pods);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(pods);
  }
}
