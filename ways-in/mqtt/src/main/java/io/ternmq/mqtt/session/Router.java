package io.ternmq.mqtt.session;

import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.Arrivals;
import io.ternmq.mqtt.follow.Source;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.Publication;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Routes messages to matching sessions. QoS 0 messages and those for non-persistent sessions are delivered directly;
 * the others are first appended as references to the session queues. References are stored atomically with the read
 * position, so a crash does not queue a message twice.
 */
final class Router implements Arrivals {
    /** After routing this many bytes of deliveries and payloads, the router yields to client I/O. */
    private static final long TURN_BYTES_MAX = 1024 * 1024;

    /** The heap size of a reference until it is stored. */
    private static final int NOTE_HEAP_BYTES = 512;

    private static final long NOTES_BYTES_MAX = 2 * 1024 * 1024;

    private static final long BUNDLE_BYTES_MAX = 4 * 1024 * 1024;
    private static final long TRY_AGAIN_MS = 500;

    private final Access access;
    private final SessionContext context;
    private final Subscriptions subscriptions;
    private long noteBytes;

    Router(SessionContext context, Subscriptions subscriptions) {
        this.access = context.access();
        this.context = context;
        this.subscriptions = subscriptions;
    }

    /** The combined options of one session's filters that match a message. */
    private static final class Match {
        private int qos;
        private boolean isRetainAsPublished;
        private final List<Integer> identifiers = new ArrayList<>(1);

        void add(SessionRows.Options options) {
            qos = Math.max(qos, options.qos());
            isRetainAsPublished |= options.isRetainAsPublished();
            if (options.identifier() > 0) {
                identifiers.add(options.identifier());
            }
        }

        Delivery delivery(Publication message, int topicId) {
            return Delivery.of(
                    message.place(),
                    topicId,
                    Math.min(qos, message.qos()),
                    isRetainAsPublished && message.isRetained(),
                    identifiers.stream().mapToInt(Integer::intValue).toArray());
        }
    }

    /** A message reference to append to a session's queue. */
    private record Note(Session session, Delivery delivery, Publication message) {}

    @Override
    public void arrived(Source from, List<Publication> messages, Runnable next) {
        // Routing may pause, and a topic may be deleted and recreated meanwhile.
        int[] topicIds = messages.stream().mapToInt(context.topicIds()::of).toArray();
        route(from, messages, topicIds, 0, next);
    }

    private void route(Source from, List<Publication> messages, int[] topicIds, int begin, Runnable next) {
        if (context.memory().isTight()
                || (noteBytes > 0 && !context.account().hasRoom(MemoryUse.DELIVERIES, NOTES_BYTES_MAX))) {
            access.own().later(DeliveryMemory.RETRY_MS, () -> route(from, messages, topicIds, begin, next));
            return;
        }
        List<Note> notes = new ArrayList<>();
        Set<Session> touched = new LinkedHashSet<>();
        long nowMs = access.nowMs();
        long bytes = 0;
        long newNoteBytes = 0;
        int at = begin;
        while (at < messages.size() && bytes < TURN_BYTES_MAX && newNoteBytes < NOTES_BYTES_MAX) {
            int topicId = topicIds[at];
            Publication message = messages.get(at++);
            long bytesBefore = bytes;
            for (Map.Entry<Session, Match> match : matches(message).entrySet()) {
                Session session = match.getKey();
                Delivery delivery = match.getValue().delivery(message, topicId);
                if (delivery.qos() > 0 && session.isKept()) {
                    notes.add(new Note(session, delivery, message));
                    newNoteBytes += NOTE_HEAP_BYTES + 2L * Integer.BYTES * delivery.identifiers().length;
                } else {
                    session.deliver(delivery, nowMs);
                    touched.add(session);
                    bytes += delivery.heapBytes();
                }
            }
            if (bytes > bytesBefore) {
                context.cache().put(message);
                bytes += message.heldBytes();
            }
        }
        touched.forEach(Session::pump);
        int end = at;
        Runnable goOn = end == messages.size()
                ? next
                : () -> access.own().later(0, () -> route(from, messages, topicIds, end, next));
        if (notes.isEmpty()) {
            goOn.run();
        } else {
            long chargedBytes = newNoteBytes;
            chargeNotes(chargedBytes);
            store(from, messages.get(end - 1), notes, 0, () -> {
                chargeNotes(-chargedBytes);
                goOn.run();
            });
        }
    }

    private void chargeNotes(long bytes) {
        noteBytes += bytes;
        context.account().charge(MemoryUse.DELIVERIES, bytes);
    }

    private void cache(Note note) {
        if (note.session.peer() != null && context.cache().get(note.message.place()) == null) {
            context.cache().put(note.message);
        }
    }

    private Map<Session, Match> matches(Publication message) {
        Map<Session, Match> matches = new LinkedHashMap<>();
        subscriptions.match(message.topic(), subscriber -> {
            Session session = subscriber.session();
            boolean isEcho = subscriber.options().isNoLocal() && message.isOf(session.clientId());
            if (!isEcho && isPermitted(session, message.queueTopic())) {
                matches.computeIfAbsent(session, missing -> new Match()).add(subscriber.options());
            }
        });
        return matches;
    }

    /**
     * Keeps out of the queues messages that {@link Outbox} would not deliver, and those sent before a permission was
     * granted.
     */
    private boolean isPermitted(Session session, String topic) {
        return session.principal().mayReceiveAlone(topic);
    }

    /**
     * One message can have more references than fit in a command. They are then stored in parts, with the offset in
     * the last one. A crash in between queues that message twice for some sessions but loses nothing.
     */
    private void store(Source from, Publication last, List<Note> all, int begin, Runnable next) {
        Bundle bundle = access.sending().bundle();
        List<EncodedMessage> stored = new ArrayList<>();
        while (begin + stored.size() < all.size() && bundle.bytes() < BUNDLE_BYTES_MAX) {
            Note note = all.get(begin + stored.size());
            stored.add(bundle.add(
                    Objects.requireNonNull(note.session.backlog()).topic(), note.delivery.note(), "", Map.of()));
        }
        int end = begin + stored.size();
        List<Note> notes = all.subList(begin, end);
        if (end == all.size()) {
            from.noteDone(last, bundle);
        }
        access.sending().store(access.own(), bundle, new Answer<>() {
            @Override
            public void done(Bundle committed) {
                Set<Session> touched = new LinkedHashSet<>();
                for (int i = 0; i < notes.size(); i++) {
                    Note note = notes.get(i);
                    long offset = stored.get(i).queueOffset();
                    if (offset >= 0) { // Otherwise the session ended in the meantime.
                        note.session.stored(note.delivery.at(offset));
                        touched.add(note.session);
                        cache(note);
                    }
                }
                touched.forEach(Session::pump);
                if (end == all.size()) {
                    next.run();
                } else {
                    store(from, last, all, end, next);
                }
            }

            @Override
            public void refused(RefusedException why) {
                access.own().later(TRY_AGAIN_MS, () -> store(from, last, all, begin, next));
            }

            @Override
            public void unknown(String detail) {
                // The log has failed. The next start recovers from its contents.
            }
        });
    }
}
