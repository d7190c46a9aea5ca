package io.ternmq;

import java.util.List;

/** Handles messages in batches. Returning normally acknowledges the whole batch. */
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
