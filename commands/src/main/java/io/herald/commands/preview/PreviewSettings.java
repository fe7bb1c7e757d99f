package io.herald.commands.preview;

import java.util.Optional;

/**
 * The speakers' settings that affect which address and node a Service gets.
 *
 * @param loadBalancerClass the class that Herald serves; empty for Services without a class
 * @param ignoreExcludeLabel whether {@code node.kubernetes.io/exclude-from-external-load-balancers}
 *     is ignored
 * @param honourExcludeLabelStrictly whether that label applies even if no other node is left
 */
public record PreviewSettings(
    Optional<String> loadBalancerClass,
    boolean ignoreExcludeLabel,
    boolean honourExcludeLabelStrictly) {}
