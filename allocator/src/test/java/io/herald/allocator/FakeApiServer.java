package io.herald.allocator;

import io.herald.model.api.AddressBook;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.Event;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.PasswordAnswer;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory Kubernetes API for any number of allocators. It has resource version conflicts, one
 * Lease with increasing terms, and its own thread for all notifications.
 */
final class FakeApiServer {
  volatile AddressBook addressBook = AddressBook.EMPTY;
  volatile boolean addressBookWorks = true;

  final List<StatusUpdate> written = new CopyOnWriteArrayList<>();
  final List<StatusReport> reports = new CopyOnWriteArrayList<>();
  final List<Event> events = new CopyOnWriteArrayList<>();
  volatile @Nullable ConfigurationReport reported;
  final List<Connection> opened = new CopyOnWriteArrayList<>();

  /** Names of the threads that connections were opened and closed on. */
  final List<String> callers = new CopyOnWriteArrayList<>();

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread created = new Thread(task, "fake-api-server");
            created.setDaemon(true);
            return created;
          });
  private final Map<ServiceKey, Service> services = new LinkedHashMap<>();
  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<Connection> contenders = new ArrayList<>();
  private final Deque<StatusResult> faults = new ArrayDeque<>();
  private final Deque<Runnable> waitingWrites = new ArrayDeque<>();
  private Optional<Configuration> configuration;
  private List<ConfigurationProblem> problems = List.of();
  private @Nullable Connection holder;
  private boolean seized;
  private boolean leaseRefused;
  private boolean writesWait;
  private boolean watchesPaused;
  private long version = 100;
  private long term;

  FakeApiServer(long lastTerm, String range, String... nodeNames) {
    term = lastTerm;
    for (String name : nodeNames) {
      nodes.put(name, new Node(name, Map.of(), false, false, Set.of()));
    }
    configuration =
        Optional.of(
            new Configuration(
                List.of(Pools.permissive(Pools.pool("default", range))),
                List.of(
                    new L2Advertisement(
                        "all", Set.of(), List.of(), List.of(), Set.of(), List.of(), List.of())),
                BgpConfiguration.NONE));
  }

  // ---- actions of users and the environment

  synchronized void apply(ServiceBuilder service) {
    Service built = service.version(String.valueOf(++version)).build();
    services.put(built.key(), built);
    changed();
  }

  /** Makes an irrelevant change to the Service. */
  synchronized void touch(String name) {
    apply(ServiceBuilder.from(service(name)));
  }

  synchronized void delete(String name) {
    services.remove(new ServiceKey("default", name));
    changed();
  }

  synchronized void breakConfiguration(ConfigurationProblem... found) {
    problems = List.of(found);
    changed();
  }

  synchronized Service service(String name) {
    return Optional.ofNullable(services.get(new ServiceKey("default", name))).orElseThrow();
  }

  List<IpAddress> ingress(String name) {
    return service(name).ingress();
  }

  List<Event> events(String reason) {
    return events.stream().filter(event -> event.reason().equals(reason)).toList();
  }

  /** The next status write has this result, and nothing is written. */
  synchronized void failNextWrite(StatusResult result) {
    faults.add(result);
  }

  synchronized boolean hasFaultsLeft() {
    return !faults.isEmpty();
  }

  synchronized void holdWrites() {
    writesWait = true;
  }

  synchronized int waitingWrites() {
    return waitingWrites.size();
  }

  synchronized void letWritesThrough() {
    writesWait = false;
    waitingWrites.forEach(thread::execute);
    waitingWrites.clear();
  }

  synchronized void pauseWatches(boolean paused) {
    watchesPaused = paused;
    changed();
  }

  /** Revokes the Lease from its holder; others can acquire it only after {@link #release}. */
  synchronized void seizeLease() {
    seized = true;
    term++;
    Connection lost = holder;
    holder = null;
    if (lost != null) {
      thread.execute(() -> lost.told().onLost("seized"));
    }
  }

  /** Refuses writes of the Lease until {@link #release}: it expires, and nobody can acquire it. */
  synchronized void refuseLease() {
    leaseRefused = true;
    grant();
  }

  synchronized void release() {
    seized = false;
    leaseRefused = false;
    grant();
  }

  synchronized long term() {
    return term;
  }

  synchronized @Nullable Connection holder() {
    return holder;
  }

  private void grant() {
    if (holder == null && !seized && leaseRefused) {
      contenders.forEach(connection -> thread.execute(() -> connection.told().onUncontested()));
    } else if (holder == null && !seized && !contenders.isEmpty()) {
      Connection next = contenders.remove(0);
      holder = next;
      term = Math.max(term, next.floor);
      long granted = ++term;
      thread.execute(() -> next.told().onAcquired(granted));
    }
  }

  private void changed() {
    opened.forEach(Connection::tell);
  }

  private ClusterSnapshot snapshot() {
    Map<ServiceKey, Endpoints> endpoints = new LinkedHashMap<>();
    services
        .keySet()
        .forEach(key -> endpoints.put(key, new Endpoints(true, new TreeSet<>(nodes.keySet()))));
    return new ClusterSnapshot(
        services,
        endpoints,
        nodes,
        Map.of("default", Map.of()),
        configuration,
        problems,
        PendingConfiguration.NONE);
  }

  private synchronized StatusResult write(Connection by, StatusUpdate update) {
    if (!by.isHeld()) {
      return new StatusResult.Failed("the Lease is not held");
    }
    StatusResult fault = faults.poll();
    if (fault != null) {
      return fault;
    }
    Service current = services.get(update.service().key());
    if (current == null) {
      return new StatusResult.Gone();
    }
    if (!current.resourceVersion().equals(update.service().resourceVersion())) {
      return new StatusResult.Conflict();
    }
    written.add(update);
    String[] texts = update.ingress().stream().map(IpAddress::toString).toArray(String[]::new);
    ServiceBuilder after = ServiceBuilder.from(current).conditions(update.conditions());
    apply(
        update
            .pool()
            .map(pool -> after.assigned(pool, texts))
            .orElseGet(
                () -> after.ingress(texts).withoutAnnotation("metallb.io/ip-allocated-from-pool")));
    return new StatusResult.Written(service(current.key().name()).resourceVersion());
  }

  /** Returns when all pending notifications have been delivered. */
  void settle() {
    CompletableFuture.runAsync(() -> {}, thread).join();
  }

  /** Opens a connection; {@code node} is the identity that holds the Lease through it. */
  Connection connect(String node) {
    callers.add(Thread.currentThread().getName());
    Connection connection = new Connection(node);
    opened.add(connection);
    return connection;
  }

  /** One allocator's connection. */
  final class Connection implements KubernetesApi, AllocatorLease {

    final String node;
    private AllocatorLease.@Nullable Listener listener;
    private @Nullable ClusterListener watcher;
    private boolean closed;
    private long floor;
    private @Nullable Connection stoppedHolder;

    /** If set, reporting the configuration and closing the connection block until it opens. */
    volatile @Nullable CountDownLatch blockage;

    volatile boolean hasBlocked;

    /** The number of watches that were started. */
    volatile int watches;

    volatile String problem = "";

    /** Whether this connection has read a CA that the server no longer uses. */
    volatile boolean hasOldCa;

    /** Whether reporting the configuration fails with an internal error. */
    volatile boolean failsToReport;

    Connection(String node) {
      this.node = node;
    }

    @Override
    public boolean distrustsServer() {
      return hasOldCa;
    }

    AllocatorLease.Listener told() {
      return Optional.ofNullable(listener).orElseThrow();
    }

    boolean isWatching() {
      return watcher != null;
    }

    boolean isClosed() {
      return closed;
    }

    private void tell() {
      ClusterListener hears = watcher;
      if (hears != null && !closed && !watchesPaused) {
        ClusterSnapshot snapshot = snapshot();
        thread.execute(() -> hears.onSnapshot(snapshot));
      }
    }

    @Override
    public String problem() {
      return problem;
    }

    @Override
    public Watch watch(ClusterListener hears) {
      synchronized (FakeApiServer.this) {
        watches++;
        watcher = hears;
        thread.execute(() -> hears.onReachable(true));
        tell();
        return () -> stopWatch(hears);
      }
    }

    private void stopWatch(ClusterListener hears) {
      synchronized (FakeApiServer.this) {
        watcher = watcher == hears ? null : watcher;
      }
    }

    /** Tells the watch that the server has stopped or started answering. */
    void setReachable(boolean reachable) {
      Optional.ofNullable(watcher).orElseThrow().onReachable(reachable);
    }

    @Override
    public CompletionStage<StatusResult> writeStatus(StatusUpdate update) {
      synchronized (FakeApiServer.this) {
        CompletableFuture<StatusResult> result = new CompletableFuture<>();
        Runnable write = () -> result.complete(write(this, update));
        if (writesWait) {
          waitingWrites.add(write);
        } else {
          thread.execute(write);
        }
        return result;
      }
    }

    @Override
    public void reportConfiguration(ConfigurationReport report) {
      if (failsToReport) {
        throw new IllegalStateException("cannot report");
      }
      block();
      reported = report;
    }

    private void block() {
      CountDownLatch latch = blockage;
      if (latch != null) {
        hasBlocked = true;
        try {
          latch.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    public void report(StatusReport report) {
      reports.add(report);
    }

    @Override
    public CompletionStage<PasswordAnswer> readPassword(String secret) {
      return CompletableFuture.completedFuture(PasswordAnswer.NO_RESPONSE);
    }

    @Override
    public CompletionStage<Optional<AddressBook>> readAddressBook() {
      return CompletableFuture.completedFuture(
          Optional.of(addressBook).filter(unused -> addressBookWorks));
    }

    @Override
    public void store(AddressBook book) {
      if (addressBookWorks) {
        addressBook = book;
      }
    }

    @Override
    public CompletionStage<ExtrasAnswer> readExtras() {
      return CompletableFuture.completedFuture(
          new ExtrasAnswer(
              new ObjectRef("v1", "ConfigMap", "herald", "bgpextras", ""),
              Optional.empty(),
              Optional.empty()));
    }

    @Override
    public void publish(Event event) {
      events.add(event);
    }

    @Override
    public AllocatorLease lease() {
      return this;
    }

    @Override
    public void contend(Set<String> stopped, AllocatorLease.Listener hears) {
      synchronized (FakeApiServer.this) {
        listener = hears;
        stoppedHolder = holder != null && stopped.contains(holder.node) ? holder : null;
        if (stoppedHolder != null) {
          thread.execute(hears::onUncontested);
        }
        contenders.add(this);
        grant();
      }
    }

    @Override
    public void raiseTermAbove(long above) {
      synchronized (FakeApiServer.this) {
        floor = above;
        if (holder == this && term <= above) {
          term = above + 1;
        }
      }
    }

    @Override
    public long term() {
      synchronized (FakeApiServer.this) {
        return holder == this ? term : 0;
      }
    }

    @Override
    public boolean isUncontested() {
      synchronized (FakeApiServer.this) {
        return !seized && (holder == null || holder == this || holder == stoppedHolder);
      }
    }

    @Override
    public boolean isHeld() {
      synchronized (FakeApiServer.this) {
        return holder == this && !leaseRefused;
      }
    }

    @Override
    public void close() {
      callers.add(Thread.currentThread().getName());
      block();
      abandon();
    }

    /** Frees the Lease at once, as if it had expired. */
    @Override
    public void abandon() {
      synchronized (FakeApiServer.this) {
        closed = true;
        contenders.remove(this);
        if (holder == this) {
          holder = null;
          grant();
        }
      }
    }
  }
}
