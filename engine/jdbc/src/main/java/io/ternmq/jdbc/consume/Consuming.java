package io.ternmq.jdbc.consume;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberTerms;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.WantedMessages;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.read.LogTail;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Topics;
import io.ternmq.runtime.read.LatestStart;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** The entry point for consumption: creates group members and reports group progress. Thread-safe. */
public final class Consuming implements AutoCloseable {

    private final Topics topics;
    private final Claims claims;
    private final FailedMessages failed;
    private final String process;
    private final AtomicInteger memberNumber = new AtomicInteger();

    /**
     * The engine's components.
     *
     * @param reading the session for reads and single-message lookups
     * @param noting the session for checkpoints and heartbeats
     * @param appender stores dead letters
     * @param waiting stores messages that are sent back for retry
     * @param clock the database clock
     * @param process the local clock
     */
    public record Parts(
            Session reading,
            Session noting,
            Dialect dialect,
            Topics topics,
            LogReader log,
            LogTail tail,
            Appender appender,
            WaitingMessages waiting,
            DatabaseClock clock,
            InstantSource process,
            BiFunction<Duration, Runnable, Scheduled> schedule) {}

    /**
     * Starts the heartbeat.
     *
     * @param process a unique id of this process; never reused
     * @param beat the heartbeat interval
     */
    public Consuming(Parts parts, String process, Duration beat) {
        this.topics = parts.topics();
        this.process = process;
        this.failed = new FailedMessages(parts.topics(), parts.appender(), parts.waiting(), parts.clock());
        ConsumeTime time = new ConsumeTime(parts.clock(), parts.process(), parts.schedule(), beat);
        this.claims = new Claims(
                parts.noting(),
                parts.dialect(),
                parts.topics(),
                parts.log(),
                new Processes(parts.dialect(), parts.clock(), process, time.lease()),
                beat,
                notes -> new GroupTopic.Parts(
                        parts.topics(),
                        parts.tail(),
                        parts.reading(),
                        parts.log(),
                        new Answers(parts.dialect()),
                        time,
                        notes));
        this.claims.start();
    }

    /**
     * Joins a group.
     *
     * @param engine provides the end offsets for a group that starts at the latest message
     * @param events notified when members join or leave
     */
    public CompletableFuture<GroupMember> join(Engine engine, MemberTerms terms, Runnable events) {
        Map<String, Predicate<MessageRow>> wanted = new HashMap<>();
        terms.topics().forEach((topic, filter) -> wanted.put(topic, WantedMessages.by(filter)));
        String name = process + '-' + memberNumber.incrementAndGet();
        List<CompletableFuture<?>> making = new ArrayList<>();
        if (terms.mode() == MemberTerms.Mode.LEASED) {
            terms.topics().keySet().forEach(topic -> making.add(topics.made(topic)));
        }
        return topics.madeGroup(terms.group())
                .thenCompose(group -> CompletableFuture.allOf(making.toArray(CompletableFuture<?>[]::new))
                        .thenCompose(made -> LatestStart.passOver(engine, terms, Duration.ZERO))
                        .thenCompose(begun -> claims.join(group, terms.mode(), name, terms.topics(), events))
                        .thenApply(taken -> new JdbcMember(name, group, terms, claims, failed, taken, wanted)));
    }

    /** Returns a group's committed offset; empty if it has never consumed the partition. */
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return claims.committed(group, partition);
    }

    /** Commits the offsets that a group consumes next. */
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return claims.commit(group, offsets);
    }

    /** Returns a group's committed offset for each partition that it has consumed. */
    public CompletableFuture<Map<Partition, Long>> committed(String group) {
        return claims.committed(group);
    }

    /**
     * Returns a group's position, including out-of-order acknowledgements, for each partition that it has consumed.
     */
    public CompletableFuture<Map<Partition, GroupPosition>> positions(String group) {
        return claims.positions(group);
    }

    /** Returns the sorted names of a group's members in all processes. */
    public CompletableFuture<List<String>> members(String group) {
        return claims.members(group);
    }

    /** Resets a group's offsets and clears deduplication, so that messages are processed again. */
    public CompletableFuture<Void> reset(String group, Map<Partition, Long> offsets) {
        return claims.reset(group, offsets);
    }

    /** Releases all partitions and deregisters this process. */
    @Override
    public void close() {
        claims.close();
    }
}
