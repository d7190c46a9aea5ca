package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.mqtt.topic.TopicFilter;

/** One subscription of a session. Compared by identity in the filter tree. */
final class Subscriber {
    private final Session session;

    private final SessionRows.Options options;

    Subscriber(Session session, SessionRows.Options options) {
        this.session = session;
        this.options = options;
    }

    private static boolean isShared(SessionRows.Options options) {
        return options.filter().startsWith(SharedFilter.PREFIX);
    }

    boolean isShared() {
        return isShared(options);
    }

    Session session() {
        return session;
    }

    /** Parsed on demand: keeping it would double the size of a subscription. */
    TopicFilter filter() {
        return isShared() ? SharedFilter.of(options.filter()).filter() : TopicFilter.of(options.filter());
    }

    SessionRows.Options options() {
        return options;
    }
}
