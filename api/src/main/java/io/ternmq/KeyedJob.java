package io.ternmq;

import java.time.Duration;
import java.util.Optional;

/**
 * The job settings of a message, as {@link Message#job} returns them.
 *
 * @param key the job key, of which a topic has at most one pending message
 * @param replaces true if the message replaces a pending one; false if it is skipped then
 * @param atMost the longest wait; empty if replacements may postpone the job without end
 */
public record KeyedJob(String key, boolean replaces, Optional<Duration> atMost) {}
