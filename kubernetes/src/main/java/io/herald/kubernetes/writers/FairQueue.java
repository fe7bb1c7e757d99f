package io.herald.kubernetes.writers;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;

/**
 * A bounded queue whose items belong to groups. The groups take turns, and the last quarter of the
 * capacity is reserved for groups with few items, so a group that floods the queue delays and loses
 * only its own items. Thread-safe.
 */
final class FairQueue<T> {
  private static final int FEW_ITEMS = 10;

  private final int capacity;

  /** The groups that have items, in the order of their turns. */
  private final Map<String, Queue<T>> groups = new LinkedHashMap<>();

  private int size;

  FairQueue(int capacity) {
    this.capacity = capacity;
  }

  synchronized boolean offer(String group, T item) {
    boolean hasFew = !groups.containsKey(group) || groups.get(group).size() < FEW_ITEMS;
    if (size >= (hasFew ? capacity : capacity / 4 * 3)) {
      return false;
    }
    groups.computeIfAbsent(group, unused -> new ArrayDeque<>(1)).add(item);
    size++;
    return true;
  }

  /** Removes the oldest item of the group whose turn it is. The queue must not be empty. */
  synchronized T remove() {
    var next = groups.entrySet().iterator().next();
    String group = next.getKey();
    Queue<T> items = next.getValue();
    T item = items.remove();
    size--;
    groups.remove(group);
    if (!items.isEmpty()) {
      groups.put(group, items);
    }
    return item;
  }
}
