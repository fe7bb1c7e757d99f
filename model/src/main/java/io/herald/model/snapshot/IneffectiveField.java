package io.herald.model.snapshot;

/**
 * A field of a Service that looks like a request to Herald, but has no effect.
 *
 * @param subject the field in words, such as "the label metallb.io/address-pool"
 * @param reason completes a sentence that begins with the subject
 */
public record IneffectiveField(String subject, String reason, String fix) {}
