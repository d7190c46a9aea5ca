package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/** Adds subscriptions to sessions, and removes them. Event loop only. */
public final class Subscribing {
    private static final long WAIT_MS = 100;
    private static final int WAITS_MAX = 100;

    /** The filters of a persistent session are stored as one record. */
    private static final int FILTER_CHARS_PER_SESSION_MAX = 512 * 1024;

    private static final int NOTES_PER_BUNDLE = 512;
    private static final int NOTE_HEAP_BYTES = 512;

    /** The heap estimate of a new group, its retry topic and its offsets in a typical topic. */
    private static final int GROUP_HEAP_BYTES = 4_096;

    private static final int OFFSET_HEAP_BYTES = 16;

    private final SessionContext context;
    private final Access access;
    private final Sessions sessions;

    public Subscribing(Sessions sessions) {
        this.context = sessions.context();
        this.access = context.access();
        this.sessions = sessions;
    }

    /**
     * Adds or replaces subscriptions. They receive every message published after the callback completes.
     *
     * @param answer receives one string per filter: empty if granted, or else the limit that was exceeded
     */
    public void subscribe(Session session, List<Wanted> all, Answer<List<String>> answer) {
        subscribe(session, all, answer, WAITS_MAX);
    }

    private void subscribe(Session session, List<Wanted> all, Answer<List<String>> answer, int waitsLeft) {
        if (!sessions.has(session)) {
            answer.unknown("the session has ended");
        } else if (sessions.followers().isReady() && (waitsLeft == 0 || hasRoomForRetained(all))) {
            new Request(session, answer).start(all);
        } else if (waitsLeft == 0) {
            answer.refused(new RefusedException(
                    Refusal.BUSY, "this node has not opened all shards yet; try again in a moment"));
        } else {
            access.own().later(WAIT_MS, () -> subscribe(session, all, answer, waitsLeft - 1));
        }
    }

    /** When many clients subscribe at once, those whose retained messages do not fit wait for the others' to drain. */
    private boolean hasRoomForRetained(List<Wanted> all) {
        long count = all.stream()
                        .anyMatch(wanted ->
                                wanted.filter().contains("#") || wanted.filter().contains("+"))
                ? sessions.retained().count()
                : 0;
        long bytesMax = context.account().budget().reservedBytes(MemoryUse.DELIVERIES) / 2;
        return context.account().hasRoom(MemoryUse.DELIVERIES, Math.min(bytesMax, count * RetainedMatches.MATCH_BYTES));
    }

    /** Removes subscriptions. The result says, for each filter in order, whether it existed. */
    public void unsubscribe(Session session, List<String> filters, Answer<List<Boolean>> answer) {
        List<Boolean> known = new ArrayList<>();
        for (String filter : filters) {
            Subscriber before = session.subscribers().remove(filter);
            known.add(before != null);
            if (before != null) {
                sessions.leave(before);
            }
        }
        Bundle bundle = access.sending().bundle();
        sessions.putRow(session, bundle);
        sessions.store(bundle, answer.after(stored -> answer.done(known)));
    }

    /** The topics whose retained messages are still to be queued for a subscription. */
    private record Matches(Iterator<String> topics, SessionRows.Options options) {}

    /** The state of one SUBSCRIBE packet until its response. */
    private final class Request implements Answer<Bundle> {
        private final Session session;
        private final Answer<List<String>> answer;
        private final Charge rowReserve = context.account().newCharge(MemoryUse.METADATA);
        private final Charge retainedReserve = context.account().newCharge(MemoryUse.DELIVERIES);
        private final List<String> rejections = new ArrayList<>();
        private final List<Subscriber> added = new ArrayList<>();
        private final Map<String, Subscriber> shared = new LinkedHashMap<>();
        private final Queue<Matches> queuedMatches = new ArrayDeque<>();
        private final Bundle groups = access.sending().bundle();
        private long filterChars;

        Request(Session session, Answer<List<String>> answer) {
            this.session = session;
            this.answer = answer;
            this.filterChars = session.subscribers().keySet().stream()
                    .mapToLong(String::length)
                    .sum();
        }

        void start(List<Wanted> all) {
            for (Wanted wanted : all) {
                if (!sessions.has(session)) { // The client was too slow for its retained messages and was disconnected.
                    unknown("the session has ended");
                    return;
                }
                try {
                    add(wanted);
                    rejections.add("");
                } catch (RefusedException why) {
                    rejections.add(why.detail().intern()); // One packet can produce thousands of identical strings.
                }
            }
            sessions.store(groups, after(stored -> storeSession()));
        }

        private void add(Wanted wanted) {
            Subscriber before = session.subscribers().get(wanted.filter());
            Subscriber subscriber = new Subscriber(session, wanted.options());
            if (before == null) {
                admit(subscriber);
            }
            boolean wantsRetained = !subscriber.isShared()
                    && (wanted.kept() == Wanted.Kept.ALWAYS
                            || (wanted.kept() == Wanted.Kept.WHEN_NEW && before == null));
            List<String> retainedTopics = wantsRetained ? admitRetained(subscriber) : List.of();
            if (subscriber.isShared()) {
                startGroup(subscriber);
            } else {
                sessions.followers().want(subscriber.filter(), session.isKept());
            }
            session.subscribers().put(wanted.filter(), subscriber);
            sessions.subscriptions().add(subscriber);
            if (before == null) {
                added.add(subscriber);
                filterChars += wanted.filter().length();
            } else {
                sessions.leave(before);
            }
            deliverRetained(retainedTopics, subscriber.options());
        }

        private void admit(Subscriber subscriber) {
            String filter = subscriber.options().filter();
            if (session.subscribers().size() >= context.limits().subscriptionsMax()) {
                throw new RefusedException(
                        Refusal.BUSY,
                        "too many subscriptions of one client (expected: at most "
                                + context.limits().subscriptionsMax() + ")");
            }
            if (filterChars + filter.length() > FILTER_CHARS_PER_SESSION_MAX) {
                throw new RefusedException(
                        Refusal.BUSY,
                        "filters of one client: too long (expected: at most " + FILTER_CHARS_PER_SESSION_MAX
                                + " characters together)");
            }
            long storedBytes = (session.isKept() ? SessionRows.heapBytesMax(filter) : 0)
                    + (subscriber.isShared() ? groupBytes(subscriber) : 0);
            MemoryUse use = Subscriptions.useOf(session);
            if (!context.account()
                    .hasRoom(use, Subscriptions.heapBytesMax(subscriber) + (session.isKept() ? storedBytes : 0))) {
                throw RefusedException.overBudget(context.account(), use);
            }
            if (!rowReserve.tryAdd(storedBytes)) {
                throw RefusedException.overBudget(context.account(), MemoryUse.METADATA);
            }
        }

        private long groupBytes(Subscriber subscriber) {
            SharedFilter filter = SharedFilter.of(subscriber.options().filter());
            Catalog catalog = access.broker().catalog();
            Topic topic = catalog.topic(String.valueOf(filter.filter().queueTopic()));
            return catalog.group(filter.group()) != null
                    ? 0
                    : GROUP_HEAP_BYTES + (long) OFFSET_HEAP_BYTES * (topic == null ? 0 : topic.queueCount());
        }

        /**
         * Starts the group at the end only if it has no members. Otherwise a partition without an offset is newer than
         * the members and must be read from the beginning.
         */
        private void startGroup(Subscriber subscriber) {
            SharedFilter filter = SharedFilter.of(subscriber.options().filter());
            shared.put(subscriber.options().filter(), subscriber);
            if (!sessions.subscriptions().hasMembers(filter.group())) {
                Bundle unused = groups.makeGroup(filter.group())
                        .startAtEnd(
                                filter.group(), String.valueOf(filter.filter().queueTopic()));
            }
        }

        private List<String> admitRetained(Subscriber subscriber) {
            Principal user = session.principal();
            List<String> topics = sessions.retained().match(subscriber.filter()).stream()
                    .filter(topic -> user.mayUseAll()
                            || user.mayReceiveAlone(TopicName.of(topic).topic()))
                    .toList();
            boolean isQueued = isQueued(subscriber.options());
            long bytes = (long) RetainedMatches.MATCH_BYTES * topics.size()
                    + (isQueued ? (long) NOTE_HEAP_BYTES * Math.min(topics.size(), NOTES_PER_BUNDLE) : 0);
            // With the headroom, a server that is full of retained messages can still deliver all of them.
            if (!context.account().hasHeadroom(MemoryUse.DELIVERIES, bytes)) {
                throw RefusedException.overBudget(context.account(), MemoryUse.DELIVERIES);
            }
            retainedReserve.add(isQueued ? bytes : 0);
            return topics;
        }

        private boolean isQueued(SessionRows.Options options) {
            return session.isKept() && options.qos() > 0;
        }

        private void deliverRetained(List<String> topics, SessionRows.Options options) {
            if (topics.isEmpty()) {
                return;
            }
            if (isQueued(options)) {
                queuedMatches.add(new Matches(topics.iterator(), options));
            } else {
                session.deliver(
                        Delivery.placeholder(new RetainedMatches(sessions.retained(), topics, options)),
                        access.nowMs());
            }
        }

        private void storeSession() {
            if (!session.isKept()) {
                joinGroups();
                return;
            }
            Map<Delivery, EncodedMessage> notes = new LinkedHashMap<>();
            sessions.followers()
                    .storeProgress(
                            bundle -> {
                                sessions.putRow(session, bundle);
                                addNotes(bundle, notes);
                            },
                            after(stored -> {
                                added.clear(); // The subscriptions are persisted and must no longer be rolled back.
                                notesStored(notes);
                            }));
        }

        /**
         * Looks up the positions again, so that a later batch never queues a retained message that has been replaced.
         */
        private void addNotes(Bundle bundle, Map<Delivery, EncodedMessage> notes) {
            String queue = Objects.requireNonNull(session.backlog()).topic();
            while (notes.size() < NOTES_PER_BUNDLE && !queuedMatches.isEmpty()) {
                Matches match = queuedMatches.element();
                Retained.Entry entry = sessions.retained().get(match.topics.next());
                if (!match.topics.hasNext()) {
                    queuedMatches.remove();
                }
                if (entry != null) {
                    Delivery delivery = Delivery.ofRetained(entry, match.options);
                    notes.put(delivery, bundle.add(queue, delivery.note(), "", Map.of()));
                }
            }
        }

        private void notesStored(Map<Delivery, EncodedMessage> notes) {
            notes.forEach((delivery, note) -> {
                if (note.queueOffset() >= 0) {
                    session.stored(delivery.at(note.queueOffset()));
                }
            });
            if (queuedMatches.isEmpty()) {
                joinGroups();
                return;
            }
            Bundle bundle = access.sending().bundle();
            Map<Delivery, EncodedMessage> nextNotes = new LinkedHashMap<>();
            addNotes(bundle, nextNotes);
            sessions.store(bundle, after(stored -> notesStored(nextNotes)));
        }

        private void joinGroups() {
            int[] pending = {1};
            Runnable joined = () -> {
                if (--pending[0] == 0) {
                    done(groups);
                }
            };
            for (Subscriber subscriber : shared.values()) {
                if (session.subscribers().get(subscriber.options().filter()) == subscriber) {
                    session.share(subscriber);
                    pending[0]++;
                    context.feeds()
                            .of(SharedFilter.of(subscriber.options().filter()))
                            .whenFollowing(joined);
                }
            }
            joined.run();
        }

        @Override
        public void done(Bundle stored) {
            release();
            answer.done(rejections);
        }

        /** Rolls back the subscriptions, because they were not persisted. */
        @Override
        public void refused(RefusedException why) {
            for (Subscriber subscriber : added) {
                Subscriber current = sessions.has(session)
                        ? session.subscribers().remove(subscriber.options().filter())
                        : null;
                if (current != null) {
                    sessions.leave(current);
                }
            }
            release();
            answer.refused(why);
        }

        @Override
        public void unknown(String detail) {
            release();
            answer.unknown(detail);
        }

        private void release() {
            rowReserve.resize(0);
            retainedReserve.resize(0);
        }
    }
}
