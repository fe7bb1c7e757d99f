package io.herald.kubernetes.watch;

/** A cached value with the key, resource version (possibly empty) and UID of its object. */
public record Stored<K, V>(K key, String version, String uid, V value) {}
