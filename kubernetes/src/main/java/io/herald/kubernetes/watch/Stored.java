package io.herald.kubernetes.watch;

/**
 * The value that Herald extracted from a Kubernetes object, with that object's key, resource
 * version (possibly empty) and UID.
 */
public record Stored<K, V>(K key, String version, String uid, V value) {}
