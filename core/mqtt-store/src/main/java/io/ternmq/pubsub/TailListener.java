package io.ternmq.pubsub;

import java.util.List;

/** Receives the messages read by a log tailer. */
@FunctionalInterface
public interface TailListener<M extends TailedMessage> {
    /**
     * Handles new messages.
     *
     * @param from the tailed source
     * @param messages the messages, in order
     * @param next must be run once they are processed; the source is not read until then
     */
    void onMessages(TailSource from, List<M> messages, Runnable next);
}
