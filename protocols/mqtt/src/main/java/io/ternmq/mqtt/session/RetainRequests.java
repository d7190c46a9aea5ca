package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.LogTailers;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.Publication;
import io.ternmq.pubsub.Publisher;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sets and clears retained messages for senders of other protocols. Those store a message in any shard, while a
 * retained message belongs into the shard of its MQTT topic name. So this class tails the topics of
 * {@link FleetSettings#retainFilters} like a persistent session, and retains a message before the router delivers it.
 * A client that subscribes meanwhile gets the message at least once. The read offset moves afterwards, so a crash
 * repeats requests and loses none. Event loop only.
 */
final class RetainRequests {
    private static final int WRITES_MAX = 64;
    private static final long RETRY_MS = 100;

    /** A full memory budget is reported as busy too, and must not hold up the delivery of messages for long. */
    private static final int BUSY_ATTEMPTS_MAX = 10;

    private final SessionContext context;
    private final PubSub pubSub;
    private final MqttSessions sessions;
    private final List<TopicFilter> filters;
    private final RetainFilters configured;
    private boolean isStoring;

    RetainRequests(SessionContext context, MqttSessions sessions, List<TopicFilter> filters) {
        this.context = context;
        this.pubSub = context.pubSub();
        this.sessions = sessions;
        this.filters = filters;
        this.configured =
                new RetainFilters(filters.stream().map(TopicFilter::toString).toList());
    }

    private RetainFilters stored() {
        return pubSub.state().table().getOrDefault(RetainFilters.ROW, RetainFilters.NONE);
    }

    /** Call once, after the sessions are restored, because a new filter would make them skip their topics' backlog. */
    void start(LogTailers<ApplicationMessage> tailers) {
        List<String> known = stored().filters();
        filters.stream().filter(filter -> known.contains(filter.toString())).forEach(tailers::restoreFilter);
        filters.stream()
                .filter(filter -> !known.contains(filter.toString()))
                .forEach(filter -> tailers.addFilter(filter, true));
        sweep(tailers);
    }

    /** Stores changed filters together with their read offsets. Call once per second. */
    void sweep(LogTailers<ApplicationMessage> tailers) {
        if (!isStoring && !configured.equals(stored()) && tailers.isReady()) {
            isStoring = true;
            tailers.persistOffsets(
                    batch -> batch.put(RetainFilters.ROW, configured),
                    Callback.of(stored -> isStoring = false, failure -> isStoring = false));
        }
    }

    /** Carries out the requests among these messages, and then runs {@code next}. */
    void apply(List<ApplicationMessage> messages, Runnable next) {
        Map<String, ApplicationMessage> latest = Map.of();
        for (ApplicationMessage message : messages) {
            if (message.isRetainRequest() && isAllowed(message.topic())) {
                latest = latest.isEmpty() ? new LinkedHashMap<>() : latest;
                latest.put(message.topic(), message);
            }
        }
        if (latest.isEmpty()) {
            next.run();
        } else {
            new Writes(latest.values().iterator(), next).startSome();
        }
    }

    private boolean isAllowed(String name) {
        if (filters.stream().noneMatch(filter -> filter.matches(name))) {
            warn(name, "no filter of mqtt.retain-filters matches it");
            return false;
        }
        return true;
    }

    private void warn(String name, String reason) {
        context.warnings()
                .warn("retain request", "Delivered a message to '" + name + "' without retaining it: " + reason);
    }

    /** The requests of one read. Their names differ, so they can be written and retried in any order. */
    private final class Writes {
        private final Iterator<ApplicationMessage> waiting;
        private final Runnable next;
        private int runningCount;
        private int busyCount;

        Writes(Iterator<ApplicationMessage> waiting, Runnable next) {
            this.waiting = waiting;
            this.next = next;
        }

        void startSome() {
            runningCount = 1;
            for (int i = 0; i < WRITES_MAX && waiting.hasNext(); i++) {
                runningCount++;
                write(waiting.next());
            }
            onCompleted();
        }

        private void write(ApplicationMessage message) {
            String name = message.topic();
            if (sessions.needsPageToRetain(name)) {
                sessions.retained().pages().load(name, () -> write(message));
                return;
            }
            Charge reserved = pubSub.memory().newCharge(MemoryUse.METADATA);
            RejectedException full = message.payload().length == 0
                    ? null
                    : sessions.reserveRetained(Owner.ofTopic(message.storedTopic()), name, reserved);
            if (full != null) {
                giveUp(name, full);
                return;
            }
            var publication = new Publication(
                    name,
                    message.storedTopic(),
                    message.payload(),
                    message.retainedProperties(),
                    true,
                    null,
                    pubSub.caller().address(),
                    pubSub.nowMs(),
                    false);
            Callback<Publisher.Published> callback = Callback.of(
                    published -> sessions.retainedMessages()
                            .stored(published.shard(), name, published.retained(), this::onCompleted),
                    failure -> onFailed(message, failure));
            pubSub.publisher().retainAlone(publication, new ReservationCallback<>(reserved, callback));
        }

        private void onFailed(ApplicationMessage message, RejectedException failure) {
            boolean isRetried = switch (failure.errorCode().kind()) {
                case READ_ONLY, UNAVAILABLE -> true;
                case BUSY -> ++busyCount < BUSY_ATTEMPTS_MAX * runningCount;
                case INVALID, FORBIDDEN, NOT_FOUND -> false;
            };
            if (isRetried) {
                pubSub.later(RETRY_MS, () -> write(message));
            } else {
                giveUp(message.topic(), failure);
            }
        }

        private void giveUp(String name, RejectedException failure) {
            warn(name, failure.detail());
            onCompleted();
        }

        private void onCompleted() {
            if (--runningCount == 0) {
                pubSub.later(0, waiting.hasNext() ? this::startSome : next);
            }
        }
    }
}
