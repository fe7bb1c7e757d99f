package io.herald.commands.preview;

import java.util.Optional;

/**
 * The speakers' settings that affect allocation and placement.
 *
 * @param loadBalancerClass the class that Herald serves; empty for Services without a class
 * @param honourExcludeLabelStrictly whether the exclude label applies even if no other node is left
 */
public record PreviewSettings(
    Optional<String> loadBalancerClass,
    boolean ignoreExcludeLabel,
    boolean honourExcludeLabelStrictly) {}
