package io.herald.health.deadnodes.verdict;

import io.herald.health.deadnodes.verdict.VerdictAction.AnnounceReturn;
import io.herald.health.deadnodes.verdict.VerdictAction.AskVoters;
import io.herald.health.deadnodes.verdict.VerdictAction.DeclareDead;
import io.herald.health.deadnodes.verdict.VerdictAction.Probe;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeForVote;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeLan;
import io.herald.health.deadnodes.verdict.VerdictAction.RevertMarks;
import io.herald.health.deadnodes.verdict.VerdictAction.StartTimer;
import io.herald.health.deadnodes.verdict.VerdictEvent.Handled;
import io.herald.health.deadnodes.verdict.VerdictEvent.HandledElsewhere;
import io.herald.health.deadnodes.verdict.VerdictEvent.LanProbed;
import io.herald.health.deadnodes.verdict.VerdictEvent.NodesChanged;
import io.herald.health.deadnodes.verdict.VerdictEvent.Probed;
import io.herald.health.deadnodes.verdict.VerdictEvent.TimerFired;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteAgain;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteCast;
import io.herald.health.liveness.SpeakerlessNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.testing.Takeovers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Runs the speakers' state machines in virtual time. Nodes reach each other if they are on the same
 * side of a partition. Messages are delayed and may be lost, and acting on a verdict succeeds,
 * fails or hangs at random.
 */
final class SimulatedCluster {
  /** A verdict, with the number of speakers and nodes on the side that reached it. */
  record DeadVerdict(
      String node, String by, int speakers, int nodes, boolean hasRouter, long millisAfterSplit) {}

  private record Task(long at, long order, Runnable work) {}

  final List<DeadVerdict> deadVerdicts = new ArrayList<>();
  private final Map<List<String>, List<Long>> probeTimes = new HashMap<>();
  private final Random random;
  private final Queue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
  private final Map<String, Integer> sides = new TreeMap<>();
  private final Map<String, SpeakerReport> reports = new TreeMap<>();
  private final Map<String, IpAddress> workers = new TreeMap<>();
  private final List<Speaker> speakers = new ArrayList<>();
  private final NodeList list;
  private final double loss;
  private long millis;
  private long splitAt;
  private long scheduled;

  /** Each node is named after its address. */
  SimulatedCluster(Random random, int speakerCount, int workerCount, double loss) {
    this.random = random;
    this.loss = loss;
    Map<String, NodeList.Entry> entries = new TreeMap<>();
    for (int i = 0; i < speakerCount + workerCount; i++) {
      String name = name(i);
      sides.put(name, 0);
      entries.put(name, new NodeList.Entry(List.of(IpAddress.parse(name)), false));
      if (i < speakerCount) {
        reports.put(
            name, new SpeakerReport(name, new MemberId(name + ":7946#1"), List.of(), false, 1));
        speakers.add(new Speaker(name));
      } else {
        workers.put(name, IpAddress.parse(name));
      }
    }
    list = new NodeList(1, entries);
    if (workerCount > 0) {
      speakers.forEach(speaker -> schedule(random.nextInt(400), speaker::startRound));
    }
    heal();
    run(6_000);
  }

  static String name(int index) {
    return "192.0.2." + (index + 1);
  }

  /** Puts each node on a side. The router is on side 0. */
  void split(ToIntFunction<String> side) {
    sides.replaceAll((node, before) -> side.applyAsInt(node));
    splitAt = millis;
    for (Speaker speaker : speakers) {
      for (Speaker other : speaker.others()) {
        schedule(150 + random.nextInt(100), () -> speaker.updateHeartbeat(other.name));
      }
    }
  }

  void heal() {
    split(node -> 0);
  }

  void run(long duration) {
    long end = millis + duration;
    while (!tasks.isEmpty() && tasks.peek().at() <= end) {
      Task task = tasks.remove();
      millis = task.at();
      task.work().run();
    }
    millis = end;
  }

  /**
   * Returns the nodes that any speaker considers dead, or has declared dead without revoking the
   * verdict.
   */
  Set<String> declaredDead() {
    Set<String> all = new TreeSet<>();
    for (Speaker speaker : speakers) {
      all.addAll(speaker.verdicts.declaredDead());
      all.addAll(speaker.marked);
    }
    return all;
  }

  /** Returns when a speaker probed a node, in milliseconds after the split. */
  List<Long> probeTimes(String speaker, String node) {
    return probeTimes.computeIfAbsent(List.of(speaker, node), unused -> new ArrayList<>());
  }

  private void schedule(long delay, Runnable work) {
    tasks.add(new Task(millis + delay, scheduled++, work));
  }

  private long now() {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private final class Speaker {
    final String name;
    final Verdicts verdicts = new Verdicts(Verdicts.Role.INITIATOR);
    final SpeakerlessNodes speakerless = new SpeakerlessNodes();
    final Map<String, StartTimer> timers = new HashMap<>();
    final Set<String> marked = new HashSet<>();
    NodeView view = NodeView.EMPTY;

    Speaker(String name) {
      this.name = name;
    }

    List<Speaker> others() {
      return speakers.stream().filter(other -> other != this).toList();
    }

    boolean reaches(String node) {
      return sides.get(name).equals(sides.get(node));
    }

    boolean hasRouter() {
      return sides.get(name) == 0;
    }

    Facts facts() {
      return new Facts(name, reports, list, view);
    }

    void updateHeartbeat(String node) {
      HeartbeatStatus heartbeat = reaches(node) ? HeartbeatStatus.HEARD : HeartbeatStatus.SILENT;
      Map<String, NodeView.Entry> entries = new HashMap<>(view.nodes());
      entries.put(node, new NodeView.Entry(NodeStatus.UNKNOWN, 0, heartbeat, false, false, node));
      publish(
          Takeovers.withProvenOutages(
              new NodeView(entries, entries.keySet(), Map.of(), view.speakerless(), Set.of())));
    }

    void startRound() {
      Voters voters = verdicts.voters(facts());
      speakerless.update(workers, node -> false, voters::watches, voters.rank(), now());
      publish(Takeovers.withProvenOutages(view.withSpeakerless(speakerless.states())));
      long round = SpeakerlessNodes.INTERVAL.toMillis();
      for (String node : speakerless.due(now()).keySet()) {
        boolean answered = reaches(node);
        schedule(round, () -> speakerless.recordProbe(node, answered, now()));
      }
      schedule(round, this::startRound);
    }

    void publish(NodeView next) {
      NodeView before = view;
      view = next;
      if (!next.equals(before)) {
        apply(new NodesChanged(before));
      }
    }

    void apply(VerdictEvent event) {
      verdicts.handle(event, facts(), now()).forEach(this::perform);
    }

    void applyAfter(long delay, VerdictEvent event) {
      schedule(delay, () -> apply(event));
    }

    void perform(VerdictAction action) {
      if (action instanceof StartTimer timer) {
        timers.put(timer.node(), timer);
        schedule(timer.delay().toMillis(), () -> fire(timer));
      } else if (action instanceof Probe probe) {
        probeTimes(name, probe.target().node()).add(millis - splitAt);
        applyAfter(100, new Probed(probe.target().node(), reaches(probe.target().node())));
      } else if (action instanceof ProbeForVote probe) {
        applyAfter(250, vote(probe.target().node()));
      } else if (action instanceof ProbeLan probe) {
        applyAfter(random.nextInt(250), new LanProbed(probe.target().node(), hasRouter()));
      } else if (action instanceof AskVoters ask) {
        others().stream()
            .filter(other -> ask.hosts().contains(other.name))
            .forEach(other -> send(other, () -> other.answer(ask.node(), this)));
      } else if (action instanceof AnnounceReturn back) {
        broadcast(new VoteCast(back.node(), name, true));
      } else if (action instanceof DeclareDead verdict) {
        act(verdict);
      } else if (action instanceof RevertMarks revert) {
        marked.remove(revert.node());
      }
    }

    void fire(StartTimer timer) {
      if (timers.get(timer.node()) == timer) {
        apply(new TimerFired(timer.node()));
      }
    }

    VoteCast vote(String node) {
      return new VoteCast(node, name, reaches(node));
    }

    void answer(String node, Speaker asker) {
      VoteCast vote = vote(node);
      schedule(vote.alive() ? 1 : 250, () -> send(asker, () -> asker.apply(vote)));
    }

    void act(DeclareDead verdict) {
      String node = verdict.node();
      marked.add(node);
      deadVerdicts.add(
          new DeadVerdict(
              node,
              name,
              countReached(reports.keySet()),
              countReached(sides.keySet()),
              hasRouter(),
              millis - splitAt));
      int delay = random.nextInt(3_000);
      switch (random.nextInt(3)) {
        case 0 -> {
          applyAfter(delay, new Handled(node));
          schedule(delay, () -> broadcast(new HandledElsewhere(node)));
        }
        case 1 -> applyAfter(delay, new VoteAgain(node, Duration.ofSeconds(1)));
        default -> {
          // The API server hangs.
        }
      }
    }

    int countReached(Set<String> nodes) {
      return (int) nodes.stream().filter(this::reaches).count();
    }

    void broadcast(VerdictEvent event) {
      others().forEach(other -> send(other, () -> other.apply(event)));
    }

    void send(Speaker to, Runnable delivery) {
      if (reaches(to.name) && random.nextDouble() >= loss) {
        schedule(random.nextInt(random.nextDouble() < loss ? 1_000 : 20), delivery);
      }
    }
  }
}
