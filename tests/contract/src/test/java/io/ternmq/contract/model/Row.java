package io.ternmq.contract.model;

import io.ternmq.protocol.upgrade.Feature;
import java.util.List;

/**
 * The table of features and events. A run has one engine and a few other rows. {@link Program} has each row's steps,
 * and {@link Pairs} says which rows cannot meet.
 */
enum Row {
    MEMORY(Kind.ENGINE),
    FILE(Kind.ENGINE),
    SERVER(Kind.ENGINE),
    SHARDED(Kind.ENGINE),
    OUTBOX(Kind.ENGINE),
    POSTGRESQL(Kind.ENGINE),
    MARIADB(Kind.ENGINE),

    PLAIN(Kind.SEND),
    BATCH(Kind.SEND),
    ASYNC(Kind.SEND),
    DELAYED(Kind.SEND),
    KEYED_JOB(Kind.SEND),
    HALF_MESSAGE(Kind.SEND),
    /** A send that joins a database transaction. */
    JOINED(Kind.SEND),
    BACKLOG(Kind.SEND),
    HTTP(Kind.SEND),
    KAFKA(Kind.SEND),
    MQTT(Kind.SEND),

    PRIORITY(Kind.MESSAGE),
    EXPIRING(Kind.MESSAGE),
    LARGE(Kind.MESSAGE),
    /** Binary keys and headers, and null bodies. */
    BINARY(Kind.MESSAGE),

    DEDUPLICATING(Kind.TOPIC),
    COMPACTED(Kind.TOPIC, Feature.LOG_CLEANER),
    /** The server frees its segments all the time, and only the second team's messages may leave with them. */
    SHORT_RETENTION(Kind.TOPIC, Feature.FREED_RANGES),
    RESIZED(Kind.TOPIC),

    ORDERED(Kind.GROUP),
    BY_OFFSET(Kind.GROUP),
    FAIR(Kind.GROUP),
    RATE_LIMIT(Kind.GROUP),
    LANES(Kind.GROUP),
    FILTERS(Kind.GROUP),
    STARTS_AT_LATEST(Kind.GROUP),
    /** Handlers fail for some messages, which are retried or dead-lettered. */
    RETRIES(Kind.GROUP),
    /** Handlers fail for some keys for good, and their retries come after an hour. */
    FAILING_KEYS(Kind.GROUP),
    /** A handler throws one exception for a whole batch that has a failing message, and batches wait to be filled. */
    FAILING_BATCHES(Kind.GROUP),
    BUSY_HANDLERS(Kind.GROUP),
    /** Handlers outlast their leases. */
    SLOW_HANDLERS(Kind.GROUP),
    PAUSES(Kind.GROUP),
    BROADCAST(Kind.GROUP),
    MQTT_SESSION(Kind.GROUP),
    REQUEST_REPLY(Kind.GROUP),
    DEAD_LETTER_CHAIN(Kind.GROUP, Feature.RESOLVED_PAGES),
    /** Reads, resets, purges, lookups and schedules. */
    LOG_CALLS(Kind.GROUP, Feature.TIMED_PAUSE),

    /** Acknowledgements, retries and retried dead letters of one group, whose record is checked after every step. */
    ACCOUNT(Kind.GROUP),
    STORED_QUOTA(Kind.CLIENT),
    RATE_QUOTA(Kind.CLIENT),
    /** The application has a provider's tokens, and the rights and quotas of its subgroup there. */
    EXPIRING_LOGIN(Kind.CLIENT),
    SECOND_TEAM(Kind.CLIENT),

    LOST_RESPONSE(Kind.EVENT),
    LATE_REQUEST(Kind.EVENT),
    CRASH(Kind.EVENT),
    RESTART(Kind.EVENT),
    RESTORE(Kind.EVENT),
    /** A shard has no leader while an operator plans a deletion. */
    SHARD_OUTAGE(Kind.EVENT),
    /** A standby follows the continuous backup, and replaces the server. */
    SITE_SWITCH(Kind.EVENT),
    COPY(Kind.EVENT),
    /** All connections to the database break, and the new primary has every commit. */
    DATABASE_FAILOVER(Kind.EVENT),
    /** An instance of the last release shares the tables, until a step ends the deployment. */
    MIXED_VERSIONS(Kind.EVENT),
    /** The application is deployed with another user. */
    NEW_LOGIN(Kind.EVENT),
    /** A group stays away for longer than the retention time, and only that keeps the ledger's messages. */
    STOPPED_GROUP(Kind.EVENT, Feature.RETENTION_HOLDS),
    /** A forgotten group's backlog leaves the disk low. */
    LOW_DISK(Kind.EVENT);

    enum Kind {
        ENGINE,
        /** A way in which messages arrive. Every run has at least one. */
        SEND,
        MESSAGE,
        TOPIC,
        GROUP,
        CLIENT,
        EVENT
    }

    final Kind kind;

    /** The features of the stored format that the row uses. */
    @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
    final List<Feature> features;

    Row(Kind kind, Feature... features) {
        this.kind = kind;
        this.features = List.of(features);
    }
}
