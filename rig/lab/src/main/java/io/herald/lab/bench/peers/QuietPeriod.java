package io.herald.lab.bench.peers;

import io.herald.lab.bench.Workload;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.List;

/**
 * A period in which nothing fails, so that every takeover is false.
 *
 * @param busy whether the busy loops ran
 * @param flaps how often the answering MAC changed
 * @param unansweredMillis the longest time without an answer to address resolution requests
 * @param sent the datagrams sent
 * @param lost the datagrams without an answer
 */
record QuietPeriod(
    String contender,
    boolean busy,
    long seconds,
    int flaps,
    double unansweredMillis,
    int sent,
    int lost) {

  static List<QuietPeriod> watch(ComparisonLab comparison, boolean busy, Duration length) {
    comparison.begin();
    var client = comparison.lab().client();
    long since = System.nanoTime();
    var questions =
        comparison.addresses().stream().map(a -> client.start(ProbeSpec.neighbor(a))).toList();
    var datagrams =
        comparison.addresses().stream()
            .map(a -> client.start(ProbeSpec.udp(a, Workload.UDP_PORT)))
            .toList();
    Sleep.during(length);
    var contenders = comparison.contenders();
    return contenders.stream()
        .map(
            contender -> {
              int index = contenders.indexOf(contender);
              var question = questions.get(index).stop();
              var datagram = datagrams.get(index).stop();
              return new QuietPeriod(
                  contender.name(),
                  busy,
                  length.toSeconds(),
                  client.answers(contender.address(), since).moves(),
                  question.longestGapMillis(),
                  datagram.sent(),
                  datagram.lost());
            })
        .toList();
  }
}
