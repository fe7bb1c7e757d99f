package io.herald.kubernetes.watch;

import java.util.ArrayList;
import java.util.List;

/** Receives the results of a {@link ListWatch}, on one thread. */
public interface Sink<T> {

  /** Replaces all known objects with the result of a list. */
  void replaceAll(List<T> objects);

  /** Receives the objects of one list, page by page. It is abandoned if the list fails. */
  interface Listing<T> {
    void add(T object);

    /** Replaces all known objects with the added ones. */
    void complete();
  }

  /** Begins a list. By default, its objects are collected and passed to {@link #replaceAll}. */
  default Listing<T> startList() {
    List<T> objects = new ArrayList<>();
    return new Listing<>() {
      @Override
      public void add(T object) {
        objects.add(object);
      }

      @Override
      public void complete() {
        replaceAll(objects);
      }
    };
  }

  /** Returns whether the kind should be listed again, although its watch could continue. */
  default boolean needsList() {
    return false;
  }

  void put(T object);

  void remove(T object);

  /**
   * Reports that the server answered 404 for the whole kind, which means that its CRD is not
   * installed.
   */
  void absent();
}
