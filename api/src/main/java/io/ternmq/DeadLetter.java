package io.ternmq;

import java.util.Optional;

/**
 * A message that has used up its attempts in a group.
 *
 * @param message the message, under its original topic; its store time is when it was dead-lettered
 * @param handle identifies this dead letter; the message id is ambiguous if a retried message has failed again
 * @param failure what the consumer reported about the last attempt, if anything
 * @param resolved whether it has been retried, redriven or discarded
 */
public record DeadLetter(ReceivedMessage message, String handle, Optional<String> failure, boolean resolved) {}
