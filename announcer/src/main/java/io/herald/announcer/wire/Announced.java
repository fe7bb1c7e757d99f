package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import io.herald.announcer.takeover.AnnouncedAddress;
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
 * What is announced, as a live view: it is read for each address, so a copy would cost too much.
 */
final class Announced extends AbstractMap<IpAddress, AnnouncedAddress> {

  private final Map<IpAddress, Answer> answers;

  Announced(Map<IpAddress, Answer> answers) {
    this.answers = answers;
  }

  @Override
  public @Nullable AnnouncedAddress get(Object address) {
    Answer answer = answers.get(address);
    return answer == null ? null : answer.announced();
  }

  @Override
  public boolean containsKey(Object address) {
    return answers.containsKey(address);
  }

  @Override
  public Set<Entry<IpAddress, AnnouncedAddress>> entrySet() {
    return view(answer -> Map.entry(answer.address, answer.announced()));
  }

  @Override
  public Set<IpAddress> keySet() {
    return view(answer -> answer.address);
  }

  @Override
  public Collection<AnnouncedAddress> values() {
    return view(Answer::announced);
  }

  private <T> Set<T> view(Function<Answer, T> part) {
    return new AbstractSet<>() {
      @Override
      public Iterator<T> iterator() {
        return answers.values().stream().map(part).iterator();
      }

      /** The inherited one promises a size, and a stream fails if an announcer changes it. */
      @Override
      public Spliterator<T> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.CONCURRENT);
      }

      @Override
      public int size() {
        return answers.size();
      }
    };
  }
}
