package io.ternmq.broker.admin;

import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeadLetterRules;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.legacy.RedrivenLettersText;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.retention.Purge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lists, retries, redrives and purges dead letters. A row in the log holds the redrive marks, which record the dead
 * letters that have been retried or redriven. It is written atomically with each resent message. Admin threads only.
 */
public final class DeadLetters extends DeadLetterRules<Topic> {
    /** By dead-letter topic, broker and queue id. */
    static final StateType<RedrivenLetters> MARKS =
            StateType.of(StateKind.REDRIVE_MARKS, RedrivenLetters.class, new RedrivenLettersText());

    private static final ReadLimits ONE = new ReadLimits(1, 1, 1);

    private final ShardAccess shard;
    private final Messages messages;
    private final Lock redriveLock;

    /** @param redriveLock shared by all instances; held during a redrive, from reading the marks until they are saved */
    DeadLetters(ShardAccess shard, Jobs jobs, Lock redriveLock) {
        super(jobs, shard.shard()::timeMs);
        this.shard = shard;
        this.messages = new Messages(shard);

        this.redriveLock = redriveLock;
    }

    @Override
    public List<Summary> summaries() {
        return shard.visibleTopics()
                .filter(DeadLetters::holdsDeadLetters)
                .map(this::summary)
                .filter(summary -> summary.count() > 0)
                .sorted(Comparator.comparing(Summary::group))
                .toList();
    }

    private static boolean holdsDeadLetters(Topic topic) {
        return topic.name().startsWith(Names.DEAD_LETTER_PREFIX);
    }

    @Override
    protected @Nullable Topic find(String group) {
        return shard.find(Names.deadLetterTopic(group));
    }

    @Override
    protected List<Topic> nonEmptyTopics() {
        return shard.catalog().topics().stream()
                .filter(topic -> holdsDeadLetters(topic) && hasMessages(topic))
                .toList();
    }

    @Override
    protected Summary summary(Topic topic) {
        String group = topic.name().substring(Names.DEAD_LETTER_PREFIX.length());
        int queueNo = topic.queueNo(0);
        long begin = shard.shard().queues().minOffset(queueNo);
        long end = shard.shard().queues().maxOffset(queueNo);
        RedriveMarks marks = marks(topic);
        marks.advanceFloor(begin);
        return new Summary(group, end - begin, Math.max(0, end - marks.floor() - marks.aheadCount()));
    }

    @Override
    protected Page<DeadLetter> scan(List<Topic> topics, MessageQuery query, Page.Request page) {
        topics.forEach(topic -> shard.principal().requireBrowse(topic.name()));
        Map<String, RedriveMarks> marks = new HashMap<>();
        topics.forEach(topic -> marks.put(topic.name(), marks(topic)));
        return messages.scan(topics, query, page.after(), page.limit())
                .page(page.limit())
                .map(message -> view(message, Objects.requireNonNull(marks.get(message.topic()))));
    }

    private boolean hasMessages(Topic topic) {
        return shard.shard().queues().maxOffset(topic.queueNo(0))
                > shard.shard().queues().minOffset(topic.queueNo(0));
    }

    @Override
    protected long markedBelow(Topic topic) {
        return marks(topic).floor();
    }

    @Override
    public DeadLetter get(String group, String id) {
        Topic topic = topic(group);
        return view(messages.get(topic.name(), id), marks(topic));
    }

    @Override
    protected void requireResender() {
        shard.principal().requireOperator();
    }

    @Override
    protected void resend(Resend resend, List<Long> offsets, Consumer<ResendResult> results) {
        redriveLock.lock();
        try {
            Topic dead = topic(resend.group());
            RedriveMarks marks = marks(dead);
            var sends = new SendSequence();
            for (long offset : offsets) {
                ResendResult result;
                try {
                    result = start(resend, dead, offset, marks, sends);
                } catch (RuntimeException failure) {
                    if (sends.isEmpty()) {
                        throw failure;
                    }
                    break; // it fails again as the first of the next call
                }
                if (result != ResendResult.SENT && sends.isEmpty()) {
                    results.accept(result);
                } else if (result != ResendResult.SENT || !sends.hasCapacity()) {
                    break;
                }
            }
            sends.await(() -> results.accept(ResendResult.SENT));
        } finally {
            redriveLock.unlock();
        }
    }

    /** Adds a dead letter's copy to the sends and its mark to the marks, unless it is skipped. */
    private ResendResult start(Resend resend, Topic dead, long offset, RedriveMarks marks, SendSequence sends) {
        MessageRecord record = read(dead.queueNo(0), offset);
        if (record == null) {
            return ResendResult.MISSING;
        }
        long position = firstPosition(dead.queueNo(0), offset, record.position());
        if (resend.skipsMarked() && marks.isRedriven(offset, position)) {
            return ResendResult.MARKED;
        }
        String topic = resend.topic(
                ResentProperties.originTopic(record::property),
                name -> shard.catalog().topic(name) != null,
                DeletedTopics.of(shard.broker().catalog()).containsOriginOf(record));
        Map<String, String> added = new HashMap<>();
        added.put(PropertyNames.REDRIVEN_FROM, MessageViews.offsetId(record, shard));
        if (resend.isRetry()) {
            // The retry must name the topic that the group consumes.
            String source = ResentProperties.deadLetterSource(record::property);
            added.put(PropertyNames.RETRY_TOPIC, source == null ? topic : source);
            if (source != null) {
                added.put(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, topic);
                putIfAbsent(TopicTemplate.deadLetterTopic(Names.groupOf(source))); // a purge has deleted it, perhaps
            }
            added.put(
                    PropertyNames.ORIGIN_MESSAGE_ID,
                    Objects.requireNonNullElse(record.property(PropertyNames.ORIGIN_MESSAGE_ID), ""));
        }
        ResendRequest original = ResendRequest.of(record, resend.isRetry() ? retryTopic(resend.group()) : topic);
        ResendRequest copy = original.edited(resend.edit().body(), resend.edit().properties());
        // An unchanged retry is part of consuming, which a quota must not stop.
        InternalProducer producer =
                resend.isRetry() && copy.hasContentOf(original) ? shard.producer() : shard.payingProducer();
        sends.start(producer, copy.with(null, added).with(mark(dead, marks, offset, position)));
        return ResendResult.SENT;
    }

    /** Returns the group's retry topic, which every kind of consumer reads, and creates it if it is missing. */
    private String retryTopic(String group) {
        return putIfAbsent(TopicTemplate.retryTopic(shard.group(group)));
    }

    private String putIfAbsent(TopicConfig config) {
        if (shard.catalog().topic(config.name()) == null) {
            Topic unused = shard.execute(outcome -> StateCommands.putTopicIfAbsent(config, outcome));
        }
        return config.name();
    }

    private AppendRule mark(Topic dead, RedriveMarks marks, long offset, long position) {
        raiseFloor(dead, marks);
        if (offset > marks.floor() && !marks.hasCapacity()) {
            shard.broker().memory().limits().hit(LimitKind.REDRIVEN_DEAD_LETTERS, dead.name());
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "individually redriven dead letters: " + marks.aheadCount() + " after offset " + marks.floor()
                            + ", which is the limit; retry or redrive the one at that offset, or all");
        }
        marks.markRedriven(offset, position);
        raiseFloor(dead, marks);
        return StateCommands.withState(key(dead), marks.stored());
    }

    /**
     * Advances the floor past dead letters that are deleted or redriven, and drops their individual marks. The floor is
     * the offset below which all dead letters count as redriven.
     */
    private void raiseFloor(Topic topic, RedriveMarks marks) {
        int queueNo = topic.queueNo(0);
        marks.advanceFloor(shard.shard().queues().minOffset(queueNo));
        IndexEntries entries = new IndexEntries(1);
        for (long at = marks.floor(); at < shard.shard().queues().maxOffset(queueNo); at++) {
            if (!exists(queueNo, at, entries)) {
                marks.advanceFloor(at + 1);
                continue;
            }
            long position = firstPosition(queueNo, at, entries.position(0));
            if (!marks.isRedriven(at, position)) {
                return;
            }
            marks.markRedriven(at, position);
        }
    }

    /**
     * Returns the log position at which the dead letter was first stored. Redrive marks use this position, because
     * per-topic retention may relocate the message.
     */
    private long firstPosition(int queueNo, long offset, long position) {
        MessageRecord moved = offset < shard.shard().queues().movedEnd(queueNo) ? read(queueNo, offset) : null;
        return moved == null ? position : FormerPosition.first(moved);
    }

    /**
     * Copies the index entry of the offset into {@code entry}, and returns whether a message exists at that offset.
     */
    private boolean exists(int queueNo, long offset, IndexEntries entry) {
        return shard.shard().queues().copy(queueNo, offset, 1, entry) == 1
                && entry.firstOffset() == offset
                && !entry.isHole(0);
    }

    /** Returns null if there is no message at the offset. */
    private @Nullable MessageRecord read(int queueNo, long offset) {
        List<MessageRecord> found = new ArrayList<>(1);
        ReadResult unused = shard.shard()
                .reader()
                .read(
                        queueNo,
                        offset,
                        ONE,
                        TagFilter.ALL,
                        (buffer, index, length, at) -> {
                            if (at == offset) {
                                byte[] bytes = new byte[length];
                                buffer.getBytes(index, bytes);
                                found.add(new MessageRecord().wrap(new UnsafeBuffer(bytes), 0, length));
                            }
                            return true;
                        },
                        shard.scratch());
        return found.isEmpty() ? null : found.get(0);
    }

    @Override
    protected LongSupplier unmarkedOffsets(Topic topic) {
        int queueNo = topic.queueNo(0);
        long end = shard.shard().queues().maxOffset(queueNo);
        long[] next = {shard.shard().queues().minOffset(queueNo)};
        return () -> {
            RedriveMarks marks = marks(topic);
            IndexEntries entry = new IndexEntries(1);
            next[0] = Math.max(next[0], marks.floor());
            while (next[0] < end) {
                long at = next[0]++;
                if (exists(queueNo, at, entry)
                        && !marks.isRedriven(at, firstPosition(queueNo, at, entry.position(0)))) {
                    return at;
                }
            }
            return -1;
        };
    }

    @Override
    protected boolean hasRetention(Topic topic) {
        return topic.retention().isDeclared();
    }

    @Override
    protected void deleteMessages(Topic topic) {
        long unused = shard.<Long>execute(
                outcome -> Purge.of(topic.name(), shard.shard().queues(), outcome));
    }

    @Override
    protected void delete(Topic topic) {
        // One command, because marks that outlive their topic could hide the next dead letters.
        shard.change(decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            StateCommands.deleteTopic(decision, topic.name());
            decision.delete(key(topic));
        });
    }

    private DeadLetter view(MessageView message, RedriveMarks marks) {
        long position = OffsetMessageId.decode(message.offsetId()).position();
        Topic topic = shard.broker().catalog().topic(message.topic());
        if (topic != null && marks.aheadCount() > 0) {
            position = firstPosition(topic.queueNo(0), message.offset(), position);
        }
        return new DeadLetter(
                message.topic().substring(Names.DEAD_LETTER_PREFIX.length()),
                message,
                ResentProperties.originTopic(message.properties()::get),
                marks.isRedriven(message.offset(), position));
    }

    /**
     * Loads the marks that record which dead letters were redriven. If the queue was recreated since the marks were
     * saved, resets the offset below which all dead letters count as redriven.
     */
    private RedriveMarks marks(Topic topic) {
        var marks = new RedriveMarks(shard.shard().catalog().table().getOrDefault(key(topic), RedrivenLetters.NONE));
        boolean isStale = marks.fenceOffset() >= 0 && !isFenceIntact(topic.queueNo(0), marks);
        if (marks.floor() > shard.shard().queues().minOffset(topic.queueNo(0)) && isStale) {
            marks.resetFloor();
        }
        return marks;
    }

    private boolean isFenceIntact(int queueNo, RedriveMarks marks) {
        IndexEntries entries = new IndexEntries(1);
        return shard.shard().queues().copy(queueNo, marks.fenceOffset(), 1, entries) == 1
                && entries.firstOffset() == marks.fenceOffset()
                && firstPosition(queueNo, marks.fenceOffset(), entries.position(0)) == marks.fencePosition();
    }

    private StateKey<RedrivenLetters> key(Topic topic) {
        return MARKS.key(topic.name(), shard.brokerName(), "0");
    }
}
