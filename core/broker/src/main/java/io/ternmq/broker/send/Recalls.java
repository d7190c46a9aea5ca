package io.ternmq.broker.send;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.timer.DeliveredTimers;
import io.ternmq.broker.timer.RecallHandle;
import io.ternmq.broker.timer.RecallTimer;
import io.ternmq.broker.timer.TimerKey;

/** Recalls timed messages and reports a definite outcome for each. Thread-safe. */
public final class Recalls {
    private final Broker broker;
    private final Shard shard;
    private final String brokerName;

    /** @param brokerName the name in this broker's recall handles */
    public Recalls(Broker broker, String brokerName) {
        this.broker = broker;
        this.shard = broker.shard();
        this.brokerName = brokerName;
    }

    /**
     * Recalls a message; the result is its unique key. Rejected if the message was already delivered or is unknown.
     *
     * @param topic its target topic
     * @param handle the recall handle from the send response
     */
    public void recall(Client client, String topic, String handle, Answer<String> answer) {
        try {
            client.principal().toSend(topic);
            if (shard.catalog().topic(topic) == null) {
                throw new RefusedException(Refusal.UNKNOWN_TOPIC, "the topic '" + topic + "' does not exist");
            }
            recall(client, key(topic, handle), answer);
        } catch (RefusedException e) {
            answer.refused(e);
        }
    }

    /** Like {@link #recall(Client, String, String, Answer)}, for adapters with their own handle format. */
    public void recall(Client client, TimerKey key, Answer<String> answer) {
        client.principal().toSend(key.topic());
        RecallTimer command = new RecallTimer(
                shard.reader(),
                shard.queues(),
                key,
                new LoopAnswer<>(client, answer.after(count -> recalled(client, key, count, answer))));
        if (!client.submit(command)) {
            answer.refused(RefusedException.busy());
        }
    }

    private TimerKey key(String topic, String text) {
        RecallHandle handle = RecallHandle.decode(text);
        if (handle == null || handle.key().dueMs() < 0) {
            throw refused("recallHandle: '" + text + "' (expected: one from a send response)");
        }
        if (!handle.key().topic().equals(topic)) {
            throw refused("topic: " + topic + " (expected: " + handle.key().topic() + ", as the handle says)");
        }
        if (!handle.brokerName().equals(brokerName)) {
            throw refused("recallHandle: of the broker " + handle.brokerName() + " (expected: " + brokerName + ")");
        }
        return handle.key();
    }

    private void recalled(Client client, TimerKey key, int count, Answer<String> answer) {
        if (count > 0) {
            answer.done(key.uniqueKey());
            return;
        }
        DeliveredTimers delivered = new DeliveredTimers(shard.keys(), shard.reader());
        boolean submitted = broker.readers()
                .submit(
                        client.replies(),
                        scratch -> {
                            RefusedException why = delivered.contains(key, scratch)
                                    ? refused("the message " + key.uniqueKey() + " was delivered already")
                                    : new RefusedException(
                                            Refusal.UNKNOWN_MESSAGE,
                                            "no timed message " + key.uniqueKey() + " is known there");
                            return () -> answer.refused(why);
                        },
                        () -> answer.unknown("the log could not be read"));
        if (!submitted) {
            throw RefusedException.busy();
        }
    }

    private static RefusedException refused(String detail) {
        return new RefusedException(Refusal.NOT_RECALLABLE, detail);
    }
}
