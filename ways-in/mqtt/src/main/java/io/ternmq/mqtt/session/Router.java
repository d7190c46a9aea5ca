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
 * Finds out who gets a message. Clients that are connected and would lose their session with the connection get it at once; for the others it is noted in
 * the queues of their sessions first. Those notes are stored together with how far was read: after a crash each message is noted once.
 */
final class Router implements Arrivals {
    /** After this much, in deliveries and bodies, clients are written to and read from before routing continues. */
    private static final long TURN_BYTES_MAX = 1024 * 1024;

    /** What a note takes on the heap until it is stored. */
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

    /** What the filters of one session come to for one message. */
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

    /** A message that is to be noted in a session's queue. */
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

    /** Keeps queues free of what {@link Outbox} would not deliver, and of what was sent before a right was granted. */
    private boolean isPermitted(Session session, String topic) {
        return session.principal().mayReceiveAlone(topic);
    }

    /**
     * One message can have more notes than a command holds. Then they are stored in parts, and the offset with the last
     * one; a crash in between queues that message twice for some sessions, and loses nothing.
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
                    if (offset >= 0) { // else the session has ended meanwhile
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
                // the log has failed: the next start goes on from what it has
            }
        });
    }
}
