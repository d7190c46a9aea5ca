package io.ternmq.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a schedule's latest run.
 *
 * @param scheduledFor the fire time
 * @param at when the message was sent or finally rejected
 * @param messageId null if it was not sent
 * @param error why it was not sent; null on success
 */
public record LastRun(
        Instant scheduledFor,
        Instant at,
        @Nullable String messageId,
        @Nullable String error) {}
