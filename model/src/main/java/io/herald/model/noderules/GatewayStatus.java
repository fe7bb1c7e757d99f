package io.herald.model.noderules;

/**
 * The state of one gateway on one node, as the speaker's HTTP endpoint {@code /state} shows it. A
 * gateway is a router to which nodes send the replies from a pool's addresses. The components'
 * names are the JSON field names.
 *
 * @param link the interface that leads to the gateway, or an empty string
 * @param active whether the node sends replies to the gateway
 * @param problem why the node does not use the gateway, or why some replies are lost; empty if
 *     there is no problem
 */
public record GatewayStatus(
    String gateway, String link, boolean active, String problem, String fix) {}
