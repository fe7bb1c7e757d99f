package io.herald.model.noderules;

/**
 * What one node does about one gateway. It is an entry of {@code /state}.
 *
 * @param link the interface on which the gateway is, or an empty string
 * @param active whether replies are sent to the gateway
 * @param problem why they are not, or why some of them are lost; empty if all is well
 */
public record GatewayStatus(
    String gateway, String link, boolean active, String problem, String fix) {}
