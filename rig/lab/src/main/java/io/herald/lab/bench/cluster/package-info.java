/**
 * Measures the load balancer of any cluster from a client on its LAN, using the Kubernetes API and
 * the client's own packets.
 */
package io.herald.lab.bench.cluster;
