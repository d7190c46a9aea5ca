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

/** The door to consuming: makes members, and tells how far groups are. Thread-safe. */
public final class Consuming implements AutoCloseable {

    private final Topics topics;
    private final Claims claims;
    private final FailedMessages failed;
    private final String process;
    private final AtomicInteger memberNumber = new AtomicInteger();

    /**
     * What it works with.
     *
     * @param reading  reads, and looks up single messages
     * @param noting   notes how groups stand
     * @param dialect  of the database
     * @param topics   know partitions
     * @param log      reads the log
     * @param tail     brings new messages
     * @param appender stores dead letters
     * @param waiting  stores what is sent back
     * @param clock    the database's
     * @param process  this process's own clock
     * @param schedule does something later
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
     * Begins to say that this process is there.
     *
     * @param parts   what it works with
     * @param process names this process among all that there ever were
     * @param beat    how often it says so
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
     * @param engine is asked where topics end, for who begins with the latest
     * @param terms  which group, and how
     * @param events told when members come and go
     * @return completes when this is a member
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

    /**
     * How far a group has come.
     *
     * @param group     which group
     * @param partition in which partition
     * @return empty when it never consumed it
     */
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return claims.committed(group, partition);
    }

    /**
     * Keeps how far a group has come.
     *
     * @param group   which group
     * @param offsets what it consumes next
     * @return completes when it is kept
     */
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return claims.commit(group, offsets);
    }

    /**
     * How far a group has come everywhere.
     *
     * @param group which group
     * @return by partition, where it has consumed something
     */
    public CompletableFuture<Map<Partition, Long>> committed(String group) {
        return claims.committed(group);
    }

    /**
     * The progress of a group, with the messages that it acknowledged out of order.
     *
     * @param group its name
     * @return by partition, where it has consumed something
     */
    public CompletableFuture<Map<Partition, GroupPosition>> positions(String group) {
        return claims.positions(group);
    }

    /**
     * Who is in a group, in all processes.
     *
     * @param group which group
     * @return names in order
     */
    public CompletableFuture<List<String>> members(String group) {
        return claims.members(group);
    }

    /**
     * Sends a group somewhere, as an operator does: what it handled before has its effect again.
     *
     * @param group   which group
     * @param offsets what it consumes next
     * @return completes when it is so
     */
    public CompletableFuture<Void> reset(String group, Map<Partition, Long> offsets) {
        return claims.reset(group, offsets);
    }

    /** Gives all partitions back, and says that this process is gone. */
    @Override
    public void close() {
        claims.close();
    }
}
