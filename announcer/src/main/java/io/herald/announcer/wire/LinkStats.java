package io.herald.announcer.wire;

/**
 * The frame counters of one network interface since its capture was opened.
 *
 * @param received the frames that passed the capture filter
 * @param dropped the frames that were lost because the kernel's capture buffer was full
 * @param sendFailures the frames that the kernel refused to send
 */
public record LinkStats(long received, long dropped, long sendFailures) {}
