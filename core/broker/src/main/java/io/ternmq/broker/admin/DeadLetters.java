package io.ternmq.broker.admin;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin.Edit;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.Jobs;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.AppendRule;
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
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lists, retries, redrives and purges dead letters. A setting in the log holds the redrive marks, which record the dead
 * letters that have been retried or redriven. It is written atomically with each resent message. Admin threads only.
 */
public final class DeadLetters implements DeadLetterAdmin {
    private static final String NAMESPACE = "TERN_DLQ_REDRIVEN";
    /** The maximum number of groups in one search. */
    private static final int SEARCHED_MAX = 512;

    /** A batch stops after this long, well within the time that a command waits for its response. */
    private static final long BATCH_MS_MAX = 1_000;

    private static final ReadLimits ONE = new ReadLimits(1, 1, 1);

    private final ShardAccess shard;
    private final Messages messages;
    private final Jobs jobs;
    private final Lock redriveLock;

    /** @param redriveLock shared by all instances; held during a redrive, from reading the marks until they are saved */
    DeadLetters(ShardAccess shard, Jobs jobs, Lock redriveLock) {
        this.shard = shard;
        this.messages = new Messages(shard);
        this.jobs = jobs;
        this.redriveLock = redriveLock;
    }

    @Override
    public List<Summary> summaries() {
        return shard.visibleTopics()
                .map(Topic::name)
                .filter(name -> name.startsWith(Names.DEAD_LETTER_PREFIX))
                .map(name -> summary(name.substring(Names.DEAD_LETTER_PREFIX.length())))
                .filter(summary -> summary.count() > 0)
                .sorted(Comparator.comparing(Summary::group))
                .toList();
    }

    /** Returns the group's dead-letter counts, which are zero if it never had any. */
    public Summary summary(String group) {
        Topic topic = shard.find(Names.deadLetterTopic(group));
        if (topic == null) {
            return new Summary(group, 0, 0);
        }
        int queueNo = topic.queueNo(0);
        long begin = shard.shard().queues().minOffset(queueNo);
        long end = shard.shard().queues().maxOffset(queueNo);
        RedriveMarks marks = marks(topic);
        marks.advanceFloor(begin);
        return new Summary(group, end - begin, Math.max(0, end - marks.floor() - marks.aheadCount()));
    }

    @Override
    public Page<DeadLetter> list(
            String group, boolean newestFirst, MessageQuery.Filter filter, Page.Request page, int bodyBytesMax) {
        Topic topic = topic(group);
        RedriveMarks marks = marks(topic);
        MessageQuery query = new MessageQuery(topic.name(), 0, newestFirst, null, null, null, filter, bodyBytesMax);
        return messages.browse(query, page).map(message -> view(message, marks));
    }

    @Override
    public Page<DeadLetter> search(@Nullable String group, MessageQuery.Filter filter, Page.Request page) {
        List<Topic> topics = group != null
                ? List.of(topic(group))
                : shard.catalog().topics().stream()
                        .filter(topic -> topic.name().startsWith(Names.DEAD_LETTER_PREFIX))
                        .filter(this::hasMessages)
                        .toList();
        if (topics.size() > SEARCHED_MAX) {
            throw AdminErrors.illegal("group: none (expected: one, since " + topics.size()
                    + " have dead letters and at most " + SEARCHED_MAX + " can be searched together)");
        }
        MessageQuery query = new MessageQuery("", 0, true, null, null, null, filter, Integer.MAX_VALUE);
        Map<String, RedriveMarks> marks = new HashMap<>();
        topics.forEach(topic -> marks.put(topic.name(), marks(topic)));
        return messages.scan(topics, query, page.after())
                .page(page.limit())
                .map(message -> view(message, Objects.requireNonNull(marks.get(message.topic()))));
    }

    private boolean hasMessages(Topic topic) {
        return shard.shard().queues().maxOffset(topic.queueNo(0))
                > shard.shard().queues().minOffset(topic.queueNo(0));
    }

    @Override
    public Page<DeadLetter> read(String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax) {
        Topic topic = topic(group);
        RedriveMarks marks = marks(topic);
        long from = Math.max(offset, onlyLeft ? marks.floor() : 0);
        var query = new MessageQuery(topic.name(), 0, false, null, null, from, MessageQuery.Filter.ALL, bodyBytesMax);
        Page<MessageView> page = messages.browse(query, Page.Request.first(countMax));
        String cursor = page.next();
        return new Page<>(
                page.items().stream()
                        .map(message -> view(message, marks))
                        .filter(letter -> !onlyLeft || !letter.isRedriven())
                        .toList(),
                cursor == null
                        ? null
                        : String.valueOf(MergedScan.positions(cursor).get(topic.queueNo(0))));
    }

    @Override
    public DeadLetter get(String group, String id) {
        Topic topic = topic(group);
        return view(messages.get(topic.name(), id), marks(topic));
    }

    /** Selects who receives a resent dead letter. */
    private enum Action {
        RETRY,
        REDRIVE
    }

    @Override
    public DeadLetter retry(String group, String id, Edit edit) {
        if (edit.topic() != null) {
            throw AdminErrors.illegal(
                    "topic: " + edit.topic() + " (expected: none in a retry; a redrive can change the topic)");
        }
        return resend(Action.RETRY, group, id, edit);
    }

    @Override
    public DeadLetter redrive(String group, String id, Edit edit) {
        return resend(Action.REDRIVE, group, id, edit);
    }

    private DeadLetter resend(Action action, String group, String id, Edit edit) {
        DeadLetter dead = get(group, id);
        resendOrThrow(action, group, dead.message().offset(), edit);
        return dead;
    }

    private void resendOrThrow(Action action, String group, long offset, Edit edit) {
        RejectedException problem = resend(action, group, offset, edit);
        if (problem != null) {
            throw problem;
        }
    }

    @Override
    public List<JobAdmin.StepOutcome> retryAt(String group, Batch batch) {
        return resendAt(Action.RETRY, group, batch);
    }

    @Override
    public List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        return resendAt(Action.REDRIVE, group, batch);
    }

    private List<JobAdmin.StepOutcome> resendAt(Action action, String group, Batch batch) {
        shard.principal().requireOperator();
        List<JobAdmin.StepOutcome> outcomes = new ArrayList<>();
        long deadlineMs = shard.shard().timeMs() + BATCH_MS_MAX;
        try {
            for (long offset : batch.offsets()) {
                RejectedException problem = resend(action, group, offset, Edit.NONE);
                outcomes.add(new JobAdmin.StepOutcome(
                        Long.toString(offset), problem == null ? null : problem.detail(), null));
                if (shard.shard().timeMs() >= deadlineMs) {
                    break;
                }
            }
        } catch (RejectedException rejection) {
            if (outcomes.isEmpty()) { // otherwise the caller gets the rejection in its next batch
                throw rejection;
            }
        }
        return outcomes;
    }

    /**
     * Stores a copy of the dead letter together with its mark.
     *
     * @return null on success, otherwise why this dead letter cannot be sent
     * @throws RejectedException for a failure that is not specific to this dead letter
     */
    private @Nullable RejectedException resend(Action action, String group, long offset, Edit edit) {
        redriveLock.lock();
        try {
            Topic dead = topic(group);
            MessageRecord record = read(dead.queueNo(0), offset);
            if (record == null) {
                return new RejectedException(ErrorCode.UNKNOWN_MESSAGE, "it no longer exists");
            }
            String topic = edit.topic() == null ? originTopic(record::property) : edit.topic();
            if (topic == null) {
                return AdminErrors.illegal("its original topic is unknown");
            }
            if (shard.catalog().topic(topic) == null) {
                return new RejectedException(ErrorCode.UNKNOWN_TOPIC, "topic '" + topic + "' does not exist");
            }
            Map<String, String> added = new HashMap<>();
            added.put(ResendRequest.REDRIVEN_FROM, new OffsetMessageId(record.storeHost(), record.position()).encode());
            if (action == Action.RETRY) {
                added.put(PropertyNames.RETRY_TOPIC, topic);
                added.put(
                        PropertyNames.ORIGIN_MESSAGE_ID,
                        Objects.requireNonNullElse(record.property(PropertyNames.ORIGIN_MESSAGE_ID), ""));
            }
            SentMessage unused = shard.producer()
                    .send(ResendRequest.of(record, action == Action.RETRY ? retryTopic(group) : topic)
                            .with(edit.body(), Objects.requireNonNullElse(edit.properties(), Map.of()))
                            .with(null, added)
                            .with(mark(dead, offset, firstPosition(dead.queueNo(0), offset, record.position()))));
            return null;
        } finally {
            redriveLock.unlock();
        }
    }

    /** Returns the group's retry topic, which every kind of consumer reads, and creates it if it is missing. */
    private String retryTopic(String group) {
        TopicConfig config = TopicTemplate.retryTopic(shard.group(group));
        if (shard.catalog().topic(config.name()) == null) {
            Topic unused = shard.execute(outcome -> StateCommands.putTopicIfAbsent(config, outcome));
        }
        return config.name();
    }

    private AppendRule mark(Topic dead, long offset, long position) {
        RedriveMarks marks = marks(dead);
        raiseFloor(dead, marks);
        if (offset > marks.floor() && !marks.hasCapacity()) {
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "individually redriven dead letters: " + marks.aheadCount() + " after offset " + marks.floor()
                            + " (expected: fewer; retry or redrive the one at that offset, or all)");
        }
        marks.markRedriven(offset, position);
        raiseFloor(dead, marks);
        return StateCommands.withSetting(key(dead), marks.text());
    }

    /**
     * Advances the floor, the offset below which all dead letters count as redriven, past dead letters that no longer
     * exist or are marked as redriven. Their individual marks are then freed.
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
     * Returns the dead letter's original log position, which the redrive marks use. Per-topic retention may have moved
     * it since.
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

    private static @Nullable String originTopic(Function<String, @Nullable String> property) {
        String origin = property.apply(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
        return origin == null ? property.apply(PropertyNames.RETRY_TOPIC) : origin;
    }

    @Override
    public JobAdmin.Job startRetry(String group, Redrive options) {
        return start(Action.RETRY, group, options);
    }

    @Override
    public JobAdmin.Job startRedrive(String group, Redrive redrive) {
        return start(Action.REDRIVE, group, redrive);
    }

    private JobAdmin.Job start(Action action, String group, Redrive options) {
        shard.principal().requireOperator();
        Topic topic = topic(group);
        List<String> ids = options.ids();
        return jobs.start(
                (action == Action.RETRY ? "retry dead letters of " : "redrive dead letters of ") + group,
                ids == null ? summary(group).left() : ids.size(),
                options.perSecond(),
                options.jobId(),
                ids == null ? all(action, group, topic) : some(action, group, ids));
    }

    /** Covers only the dead letters that exist now, because later ones may be resent ones that failed again. */
    private Jobs.Work all(Action action, String group, Topic topic) {
        int queueNo = topic.queueNo(0);
        long end = shard.shard().queues().maxOffset(queueNo);
        return new Jobs.Work() {
            private long offset = shard.shard().queues().minOffset(queueNo);

            @Override
            public String subject() {
                return Long.toString(offset - 1);
            }

            @Override
            public boolean step() {
                redriveLock.lock();
                try {
                    RedriveMarks marks = marks(topic);
                    IndexEntries entry = new IndexEntries(1);
                    offset = Math.max(offset, marks.floor());
                    while (offset < end) {
                        long at = offset++;
                        if (exists(queueNo, at, entry)
                                && !marks.isRedriven(at, firstPosition(queueNo, at, entry.position(0)))) {
                            resendOrThrow(action, group, at, Edit.NONE);
                            return true;
                        }
                    }
                    return false;
                } finally {
                    redriveLock.unlock();
                }
            }

            @Override
            public void end() {}
        };
    }

    private Jobs.Work some(Action action, String group, List<String> ids) {
        return new Jobs.Work() {
            private int next;

            @Override
            public String subject() {
                return ids.get(next - 1);
            }

            @Override
            public boolean step() {
                if (next == ids.size()) {
                    return false;
                }
                DeadLetter unused = resend(action, group, ids.get(next++), Edit.NONE);
                return true;
            }

            @Override
            public void end() {}
        };
    }

    @Override
    public Summary purge(String group) {
        Topic topic = topic(group);
        Summary before = summary(group);
        if (topic.retention().isDeclared()) { // the retention must also apply to later dead letters
            long unused = shard.<Long>execute(
                    outcome -> Purge.of(topic.name(), shard.shard().queues(), outcome));
            return before;
        }
        boolean unused = shard.<Boolean>execute(outcome -> StateCommands.deleteTopic(topic.name(), outcome));
        boolean unusedToo = shard.<Boolean>execute(outcome -> StateCommands.deleteSetting(key(topic), outcome));
        return before;
    }

    private Topic topic(String group) {
        Topic topic = shard.find(Names.deadLetterTopic(group));
        if (topic == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_GROUP, "group: " + group + " (expected: one that has dead letters)");
        }
        return topic;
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
                originTopic(message.properties()::get),
                marks.isRedriven(message.offset(), position));
    }

    /**
     * Loads the redrive marks. Resets their floor (the offset below which all dead letters count as redriven) if it
     * was saved for a deleted queue of the same name.
     */
    private RedriveMarks marks(Topic topic) {
        String stored = shard.shard().catalog().setting(key(topic));
        RedriveMarks marks = RedriveMarks.parse(stored == null ? "" : stored);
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

    private SettingKey key(Topic topic) {
        return new SettingKey(NAMESPACE, topic.name() + '/' + shard.brokerName() + "/0");
    }
}
