package io.herald.model.net;

/** The addresses and ports of a TCP connection, as they appear in its SYN. */
public record TcpConnection(
    IpAddress source, int sourcePort, IpAddress destination, int destinationPort) {}
