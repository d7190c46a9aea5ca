package io.ternmq;

import java.util.List;

/**
 * Handles messages in batches. Returning normally acknowledges the whole batch.
 *
 * <p>No message becomes a dead letter for an exception that it shares with others. The handler is first called once more
 * with that message alone, as part of the same attempt, and that call decides.
 */
@FunctionalInterface
public interface BatchHandler {

    /**
     * Handles a batch.
     *
     * @param messages at least one message, all from the same topic
     * @throws PartlyHandledException to retry only the messages named in the exception
     * @throws Exception to retry the whole batch, according to the {@link Retry} policy
     */
    void handle(List<ReceivedMessage> messages) throws Exception;
}
