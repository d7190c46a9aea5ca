package io.ternmq.mqtt.session;

import io.ternmq.broker.access.RateLimitedLog;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.Bundle;
import io.ternmq.broker.send.SendAnswer;
import io.ternmq.broker.send.StoredMessages;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.message.PublicationDraft;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the messages that clients publish. Confined to the MQTT event loop. */
public final class Publishing {
    private static final Logger LOG = LoggerFactory.getLogger(Publishing.class);

    /** The unreleased QoS 2 packet ids that a session may have while the memory budget is exhausted. */
    private static final int UNRELEASED_MAX_WHILE_FULL = 32;

    private final Access access;
    private final Sessions sessions;
    private final RateLimitedLog complaints;

    public Publishing(Access access, Sessions sessions) {
        this.access = access;
        this.sessions = sessions;
        this.complaints = new RateLimitedLog(LOG, access::nowMs);
    }

    /**
     * Stores a message. QoS 2 messages are deduplicated, because the client resends them until acknowledged, possibly
     * on another connection. The QoS 2 packet id and any retained copy are stored atomically with the message.
     *
     * @param from the publisher
     * @param session the publisher's session
     * @param packetId the packet id for QoS 2; 0 otherwise
     */
    public void publish(
            Client from, Session session, PublicationDraft.Content content, int packetId, Answer<Boolean> answer) {
        if (packetId == 0) {
            store(from, session, content, packetId, answer);
        } else if (session.received().contains(packetId)) {
            answer.done(true); // A duplicate: the client missed the PUBREC.
        } else {
            Answer<Boolean> all = session.storing().begin(packetId, answer);
            if (all != null) {
                store(from, session, content, packetId, all);
            }
        }
    }

    private void store(
            Client from, Session session, PublicationDraft.Content content, int packetId, Answer<Boolean> answer) {
        RefusedException obstacle = packetId == 0 ? null : packetIdObstacle(session);
        Charge reserved = access.broker().memory().newCharge(MemoryUse.METADATA);
        if (obstacle == null && content.isRetained() && content.payload().length > 0) {
            obstacle = sessions.reserveRetained(content.topic(), reserved);
        }
        if (obstacle == null) {
            store(from, session, content, packetId, content.isRetained(), new Reserved<>(reserved, answer));
        } else if (content.qos() == 0 || from == access.own()) {
            // A rejection of a will or a QoS 0 message cannot be reported, so at least deliver it to current
            // subscribers.
            complaints.warn(
                    "not retained",
                    "Delivered a message of the MQTT client '" + session.clientId() + "' without retaining it: "
                            + obstacle.detail());
            store(from, session, content, packetId, false, answer);
        } else {
            answer.refused(obstacle);
        }
    }

    private @Nullable RefusedException packetIdObstacle(Session session) {
        MemoryAccount memory = access.broker().memory();
        MemoryUse use = Subscriptions.useOf(session);
        boolean fits =
                session.received().size() < UNRELEASED_MAX_WHILE_FULL || memory.hasRoom(use, Delivery.HEAP_BYTES);
        return fits ? null : RefusedException.overBudget(memory, use);
    }

    private void store(
            Client from,
            Session session,
            PublicationDraft.Content content,
            int packetId,
            boolean retains,
            Answer<Boolean> answer) {
        Bundle bundle = access.sending().bundle();
        Backlog backlog = session.backlog();
        if (packetId > 0 && backlog != null) {
            sessions.rows().putReceived(bundle, backlog.topic(), packetId);
        }
        PublicationDraft draft =
                new PublicationDraft(access.broker().catalog(), content, session.clientId(), access.nowMs(), bundle);
        Runnable updateRetained = retains ? retain(draft, content, bundle) : () -> {};
        access.sending().send(from, draft, new SendAnswer() {
            @Override
            public void done(StoredMessages stored) {
                if (packetId > 0) {
                    sessions.received(session, packetId);
                }
                updateRetained.run();
                answer.done(true);
            }

            @Override
            public void refused(RefusedException why) {
                answer.refused(why);
            }

            @Override
            public void unknown(String detail) {
                answer.unknown(detail);
            }
        });
    }

    /**
     * Adds the retained copy and returns the action to run once the batch is stored. An empty message is written too,
     * or compaction would keep the previous one forever.
     */
    private Runnable retain(PublicationDraft draft, PublicationDraft.Content content, Bundle bundle) {
        String topic = content.topic();
        boolean isEmpty = content.payload().length == 0;
        if (isEmpty && !sessions.retained().has(topic)) {
            return () -> {};
        }
        EncodedMessage kept = draft.keepIn(bundle);
        if (isEmpty) {
            sessions.rows().removeRetained(bundle, topic);
            return () -> sessions.retained().remove(topic);
        }
        AtomicReference<Retained.@Nullable Entry> stored = new AtomicReference<>();
        sessions.rows().putRetained(bundle, topic, kept, stored::set);
        return () -> {
            Retained.Entry entry = stored.get();
            if (entry != null) {
                sessions.retain(topic, entry);
            }
        };
    }

    /**
     * Releases a QoS 2 packet id, and completes once that is persisted. A later connection is stored after this, so it
     * sees the release.
     */
    public void release(Session session, int packetId, Answer<Boolean> answer) {
        Backlog backlog = session.backlog();
        if (backlog == null || !session.received().contains(packetId)) {
            answer.done(session.removeReceived(packetId));
            return;
        }
        Bundle bundle = access.sending().bundle();
        sessions.rows().removeReceived(bundle, backlog.topic(), packetId);
        access.sending()
                .store(access.own(), bundle, answer.after(stored -> answer.done(session.removeReceived(packetId))));
    }
}
