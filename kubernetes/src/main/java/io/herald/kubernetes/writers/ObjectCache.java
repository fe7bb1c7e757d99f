package io.herald.kubernetes.writers;

import com.google.gson.JsonObject;
import io.herald.kubernetes.watch.Sink;
import io.herald.kubernetes.watch.Stored;
import io.herald.model.snapshot.PersistentMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Caches the objects of one kind by name. It combines the events of a watch with the results of
 * this process's own writes, so that a write is not repeated while the watch lags behind.
 * Thread-safe.
 */
final class ObjectCache<V> implements Sink<Stored<String, V>> {

  private final Runnable onChange;
  private final Map<String, Entry<V>> objects = new HashMap<>();

  /**
   * The UIDs of recently deleted objects. They keep a late response to an earlier write from
   * putting a deleted object back into the cache.
   */
  private final Set<String> deletedUids = Collections.newSetFromMap(new RecentUids());

  private boolean listed;
  private PersistentMap<String, V> view = PersistentMap.empty();

  /** The names of the objects that may have changed since {@link #view} was made. */
  private Set<String> stale = new HashSet<>();

  private static final class RecentUids extends LinkedHashMap<String, Boolean> {
    private static final int MAX_ENTRIES = 1000;
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
      return size() > MAX_ENTRIES;
    }
  }

  /**
   * A cached object.
   *
   * @param seenVersion the last resource version that the watch delivered, or an empty string
   * @param pendingVersion the resource version of this process's last write, or an empty string
   *     once the watch has delivered it. Until then, the watch's events are older and do not
   *     replace {@code value}
   */
  private record Entry<V>(V value, String seenVersion, String pendingVersion) {}

  /**
   * Creates an empty cache.
   *
   * @param onChange called after each change that the watch delivers; must not block
   */
  ObjectCache(Runnable onChange) {
    this.onChange = onChange;
  }

  /**
   * Returns the cached objects by name, or empty if they have not been listed yet or their CRD is
   * missing.
   */
  synchronized Optional<Map<String, V>> all() {
    if (!listed) {
      return Optional.empty();
    }
    view = view.updated(stale, name -> value(objects.get(name)));
    stale = new HashSet<>();
    return Optional.of(view);
  }

  /**
   * Caches a value that this process has just written, without waiting for the watch to deliver it.
   * {@code answer} is the server's response to the write.
   */
  synchronized void recordWrite(V value, JsonObject answer) {
    JsonObject metadata = answer.getAsJsonObject("metadata");
    String version = metadata.get("resourceVersion").getAsString();
    String name = metadata.get("name").getAsString();
    if (metadata.has("uid") && deletedUids.contains(metadata.get("uid").getAsString())) {
      return;
    }
    Entry<V> before = objects.get(name);
    String seenVersion = before == null ? "" : before.seenVersion();
    stale.add(name);
    objects.put(name, new Entry<>(value, seenVersion, seenVersion.equals(version) ? "" : version));
  }

  synchronized void recordDeletion(String name) {
    stale.add(name);
    objects.remove(name);
  }

  @Override
  public void replaceAll(List<Stored<String, V>> all) {
    synchronized (this) {
      stale.addAll(objects.keySet());
      objects.clear();
      all.forEach(this::observe);
      listed = true;
    }
    onChange.run();
  }

  @Override
  public void put(Stored<String, V> object) {
    boolean different;
    synchronized (this) {
      Entry<V> before = objects.get(object.key());
      different = !Objects.equals(value(before), value(observe(object)));
    }
    if (different) {
      onChange.run();
    }
  }

  private Entry<V> observe(Stored<String, V> object) {
    String name = object.key();
    String version = object.version();
    Entry<V> before = objects.get(name);
    boolean older =
        before != null
            && !before.pendingVersion().isEmpty()
            && !before.pendingVersion().equals(version);
    Entry<V> next =
        older
            ? new Entry<>(before.value(), version, before.pendingVersion())
            : new Entry<>(object.value(), version, "");
    stale.add(name);
    objects.put(name, next);
    return next;
  }

  private @Nullable V value(@Nullable Entry<V> entry) {
    return entry == null ? null : entry.value();
  }

  @Override
  public void remove(Stored<String, V> object) {
    synchronized (this) {
      stale.add(object.key());
      objects.remove(object.key());
      if (!object.uid().isEmpty()) {
        deletedUids.add(object.uid());
      }
    }
    onChange.run();
  }

  @Override
  public synchronized void absent() {
    stale.addAll(objects.keySet());
    objects.clear();
    listed = false;
  }
}
