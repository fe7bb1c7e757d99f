package io.herald.announcer.wire;

import io.herald.announcer.arpndp.WireEntry;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A live, read-only view that presents each {@link WireEntry} as its {@link AnnouncedAddress}. The
 * addresses that this node answers for are read too often to copy the map each time.
 */
final class AnnouncedView extends AbstractMap<IpAddress, AnnouncedAddress> {

  private final Map<IpAddress, WireEntry> entries;

  AnnouncedView(Map<IpAddress, WireEntry> entries) {
    this.entries = entries;
  }

  @Override
  public @Nullable AnnouncedAddress get(Object address) {
    WireEntry entry = entries.get(address);
    return entry == null ? null : entry.announced();
  }

  @Override
  public boolean containsKey(Object address) {
    return entries.containsKey(address);
  }

  @Override
  public Set<Entry<IpAddress, AnnouncedAddress>> entrySet() {
    return view(entry -> Map.entry(entry.address, entry.announced()));
  }

  @Override
  public Set<IpAddress> keySet() {
    return view(entry -> entry.address);
  }

  @Override
  public Collection<AnnouncedAddress> values() {
    return view(WireEntry::announced);
  }

  private <T> Set<T> view(Function<WireEntry, T> part) {
    return new AbstractSet<>() {
      @Override
      public Iterator<T> iterator() {
        return entries.values().stream().map(part).iterator();
      }

      /**
       * Returns a spliterator of unknown size. The default spliterator reports an exact size, so a
       * stream would fail if another thread changed the map while it runs.
       */
      @Override
      public Spliterator<T> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.CONCURRENT);
      }

      @Override
      public int size() {
        return entries.size();
      }
    };
  }
}
