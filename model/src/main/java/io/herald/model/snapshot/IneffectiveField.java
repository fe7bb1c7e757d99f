package io.herald.model.snapshot;

/**
 * An annotation, label or other field of a Service that looks like a request to Herald, but has no
 * effect. Herald warns the user about it.
 *
 * @param subject the field in words, such as "the label metallb.io/address-pool"
 * @param reason why the field has no effect, as the rest of a sentence that begins with {@code
 *     subject}
 */
public record IneffectiveField(String subject, String reason, String fix) {}
