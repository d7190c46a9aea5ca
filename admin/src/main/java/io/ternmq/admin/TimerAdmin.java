package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Messages that wait for their delivery time. */
public interface TimerAdmin {
    /** Returns the number of waiting messages by topic. */
    @Name
    Map<String, Long> counts();

    /**
     * Lists the next messages in order of delivery time, with bodies truncated to 4 KiB.
     *
     * @param topic empty for all
     * @param id a producer's message id, which requires a topic; empty for all
     */
    Listing next(@Name String topic, String id, int countMax);

    /**
     * Pages through all waiting messages, in no particular order and with whole bodies. A message that
     * waits during the whole scan is returned at least once. A page may be empty and still have a next page.
     */
    default Page<TimedMessage> pending(Page.Request page) {
        return pendingOf("", page);
    }

    /**
     * Like {@link #pending}, with the same cursors, but copies and decodes only the messages of one topic.
     *
     * @param topic empty for all
     */
    Page<TimedMessage> pendingOf(@Name String topic, Page.Request page);

    /** Returns the message with this id that is due first, with its whole body. Throws if none is waiting. */
    TimedMessage get(@Name String topic, String id);

    /** Returns the topic of the message with this handle. May throw if the message is no longer waiting. */
    @Name
    String topicOf(String handle);

    /** Throws if the message is no longer waiting. */
    @Audited(value = "timer cancel", parameters = "handle")
    void cancel(String handle);

    /**
     * Reschedules a message, or throws if it is no longer waiting. The new timer is stored before the old timer is
     * cancelled, so a crash between the two steps duplicates the message but never loses it.
     *
     * @param deliverAt null to deliver now
     */
    @Audited(
            value = "timer move",
            parameters = {"handle", "deliverAt"})
    void move(String handle, @Nullable Instant deliverAt);

    /**
     * @param handle its recall handle; empty if the message was sent with a delay level, because such a message cannot
     *     be cancelled or rescheduled
     * @param flag RocketMQ's application-defined flag; only {@link #pending} sets it
     */
    record TimedMessage(
            String handle,
            @Name String topic,
            Instant deliverAt,
            MessageView message,
            @Nullable Integer flag) {
        public TimedMessage(String handle, String topic, Instant deliverAt, MessageView message) {
            this(handle, topic, deliverAt, message, null);
        }
    }

    /** @param complete false if there were too many to examine them all */
    record Listing(List<TimedMessage> messages, boolean complete) {}
}
