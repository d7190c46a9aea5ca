package io.ternmq.mqtt.tail;

import io.ternmq.mqtt.message.ApplicationMessage;
import java.util.List;

/** Receives the messages read by a log tailer. */
@FunctionalInterface
public interface TailListener {
    /**
     * Handles new messages.
     *
     * @param from the tailed source
     * @param messages the messages, in order
     * @param next must be run once they are processed; the source is not read until then
     */
    void onMessages(TailSource from, List<ApplicationMessage> messages, Runnable next);
}
