package io.herald.kubernetes.watch;

import java.util.List;

/** Receives the results of a {@link ListWatch}, on one thread. */
public interface Sink<T> {

  /** Replaces all known objects with the result of a list. */
  void replaceAll(List<T> objects);

  void put(T object);

  void remove(T object);

  /**
   * Reports that the server answered 404 for the whole kind, which means that its CRD is not
   * installed.
   */
  void absent();
}
