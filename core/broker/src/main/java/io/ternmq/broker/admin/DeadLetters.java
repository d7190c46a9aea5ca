package io.ternmq.broker.admin;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin.Edit;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.command.StateCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lists, redrives (sends again) and purges dead letters. A setting in the log holds the redrive marks, which record
 * the dead letters that have already been redriven. Admin threads only.
 */
public final class DeadLetters implements DeadLetterAdmin {
    private static final String NAMESPACE = "TERN_DLQ_REDRIVEN";
    /**
     * The redrive marks are saved each time this many messages have been redriven. This bounds the duplicates if a run
     * is interrupted and repeated.
     */
    private static final int SAVE_EVERY = 100;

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
        return new Summary(group, end - begin, Math.max(0, end - Math.max(begin, marks.floor()) - marks.aheadCount()));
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

    @Override
    public DeadLetter redrive(String group, String id, Edit edit) {
        DeadLetter dead = get(group, id);
        Topic topic = topic(group);
        redriveLock.lock();
        try {
            RedriveMarks marks = marks(topic);
            if (!redrive(topic, dead.message().offset(), marks, edit)) {
                throw tooManyMarks(marks);
            }
            saveMarks(topic, marks);
        } finally {
            redriveLock.unlock();
        }
        return dead;
    }

    private static RejectedException tooManyMarks(RedriveMarks marks) {
        return new RejectedException(
                ErrorCode.BUSY,
                "individually redriven dead letters: " + marks.aheadCount() + " after offset " + marks.floor()
                        + " (expected: fewer; redrive the one at that offset, or all)");
    }

    @Override
    public List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        shard.principal().requireOperator();
        Topic topic = topic(group);
        List<JobAdmin.StepOutcome> outcomes = new ArrayList<>();
        redriveLock.lock();
        try {
            long deadlineMs = shard.shard().timeMs() + BATCH_MS_MAX;
            RedriveMarks marks = marks(topic);
            try {
                for (long offset : batch.offsets()) {
                    raiseFloor(topic, marks);
                    outcomes.add(new JobAdmin.StepOutcome(
                            Long.toString(offset), redriveIfPossible(topic, offset, marks), null));
                    if (shard.shard().timeMs() >= deadlineMs) {
                        break;
                    }
                }
            } catch (RejectedException rejection) {
                if (outcomes
                        // if some offsets were processed, return their outcomes instead; the caller gets the rejection
                        // in its next batch
                        .isEmpty()) {
                    throw rejection;
                }
            }
            raiseFloor(topic, marks);
            saveMarks(topic, marks);
        } finally {
            redriveLock.unlock();
        }
        return outcomes;
    }

    /**
     * Redrives a dead letter to its original topic. Returns null on success, otherwise the reason why it cannot be
     * redriven.
     */
    private @Nullable String redriveIfPossible(Topic dead, long offset, RedriveMarks marks) {
        String origin =
                read(dead.queueNo(0), offset, record -> Objects.requireNonNullElse(originTopic(record::property), ""));
        if (origin == null || origin.isEmpty()) {
            return origin == null ? "it no longer exists" : "its original topic is unknown";
        }
        if (shard.catalog().topic(origin) == null) {
            return "topic '" + origin + "' does not exist";
        }
        if (!redrive(dead, offset, marks, Edit.NONE)) {
            throw tooManyMarks(marks);
        }
        return null;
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
            } else if (marks.isRedriven(at, entries.position(0))) {
                marks.markRedriven(at, entries.position(0));
            } else {
                return;
            }
        }
    }

    /**
     * Copies the index entry of the offset into {@code entry}, and returns whether a message exists at that offset.
     */
    private boolean exists(int queueNo, long offset, IndexEntries entry) {
        return shard.shard().queues().copy(queueNo, offset, 1, entry) == 1
                && entry.firstOffset() == offset
                && !entry.isHole(0);
    }

    /** A message ready to be resent, and the log position that identifies the dead letter in the redrive marks. */
    private record Found(ResendRequest resent, long position) {}

    /**
     * Resends a dead letter and marks it as redriven. Returns false, without sending, if there is no room for another
     * mark. Throws if the message cannot be sent.
     */
    private boolean redrive(Topic dead, long offset, RedriveMarks marks, Edit edit) {
        if (offset > marks.floor() && !marks.hasCapacity()) {
            return false;
        }
        Found found = read(dead.queueNo(0), offset, record -> new Found(resent(record, edit), record.position()));
        if (found != null) {
            SentMessage unused = shard.producer().send(found.resent);
            marks.markRedriven(offset, found.position);
        }
        return true;
    }

    /** Returns null if there is no message at the offset. */
    private <T> @Nullable T read(int queueNo, long offset, Function<MessageRecord, T> reader) {
        List<T> found = new ArrayList<>(1);
        ReadResult unused = shard.shard()
                .reader()
                .read(
                        queueNo,
                        offset,
                        ONE,
                        TagFilter.ALL,
                        (buffer, index, length, at) -> {
                            if (at == offset) {
                                found.add(reader.apply(new MessageRecord().wrap(buffer, index, length)));
                            }
                            return true;
                        },
                        shard.scratch());
        return found.isEmpty() ? null : found.get(0);
    }

    private static ResendRequest resent(MessageRecord record, Edit edit) {
        String topic = edit.topic() == null ? originTopic(record::property) : edit.topic();
        if (topic == null) {
            throw AdminErrors.illegal("topic: none (expected: one, since the dead letter has no origin topic)");
        }
        String id = new OffsetMessageId(record.storeHost(), record.position()).encode();
        return ResendRequest.of(record, topic)
                .with(edit.body(), edit.properties() == null ? Map.of() : edit.properties())
                .with(null, Map.of(ResendRequest.REDRIVEN_FROM, id));
    }

    private static @Nullable String originTopic(Function<String, @Nullable String> property) {
        String origin = property.apply(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
        return origin == null ? property.apply(PropertyNames.RETRY_TOPIC) : origin;
    }

    @Override
    public JobAdmin.Job startRedrive(String group, Redrive redrive) {
        shard.principal().requireOperator();
        Topic topic = topic(group);
        return redrive.ids() == null ? redriveAll(group, topic, redrive) : redriveSome(group, redrive.ids(), redrive);
    }

    private JobAdmin.Job redriveAll(String group, Topic topic, Redrive options) {
        return jobs.start(
                "redrive dead letters of " + group,
                summary(group).left(),
                options.perSecond(),
                options.jobId(),
                new Jobs.Work() {
                    private final RedriveMarks marks = marks(topic);
                    private long offset =
                            Math.max(marks.floor(), shard.shard().queues().minOffset(topic.queueNo(0)));
                    private int unsaved;

                    @Override
                    public String subject() {
                        return Long.toString(offset - 1);
                    }

                    @Override
                    public boolean step() {
                        redriveLock.lock();
                        try {
                            marks.merge(marks(topic)); // some may have been redriven individually in the meantime
                            return next();
                        } finally {
                            redriveLock.unlock();
                        }
                    }

                    private boolean next() {
                        IndexEntries entries = new IndexEntries(1);
                        while (offset < shard.shard().queues().maxOffset(topic.queueNo(0))) {
                            long at = offset++;
                            boolean exists = exists(topic.queueNo(0), at, entries);
                            if (!exists && marks.floor() == at) {
                                marks.advanceFloor(offset);
                            } else if (exists && marks.isRedriven(at, entries.position(0))) {
                                marks.markRedriven(at, entries.position(0)); // already redriven individually
                            } else if (exists) {
                                sendNext(at);
                                return true;
                            }
                        }
                        return false;
                    }

                    private void sendNext(long at) {
                        if (!redrive(topic, at, marks, Edit.NONE)) {
                            throw new RejectedException(
                                    ErrorCode.BUSY,
                                    "offset " + at + ": too many earlier dead letters could not be redriven");
                        }
                        if (++unsaved >= SAVE_EVERY) {
                            unsaved = 0;
                            saveMarks(topic, marks);
                        }
                    }

                    @Override
                    public void end() {
                        redriveLock.lock();
                        try {
                            marks.merge(marks(topic));
                            saveMarks(topic, marks);
                        } finally {
                            redriveLock.unlock();
                        }
                    }
                });
    }

    private JobAdmin.Job redriveSome(String group, List<String> ids, Redrive options) {
        return jobs.start(
                "redrive dead letters of " + group, ids.size(), options.perSecond(), options.jobId(), new Jobs.Work() {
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
                        DeadLetter unused = redrive(group, ids.get(next++), Edit.NONE);
                        return true;
                    }

                    @Override
                    public void end() {
                        // each step has already saved its mark
                    }
                });
    }

    @Override
    public Summary purge(String group) {
        Topic topic = topic(group);
        Summary before = summary(group);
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

    private static DeadLetter view(MessageView message, RedriveMarks marks) {
        long position = OffsetMessageId.decode(message.offsetId()).position();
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
                && entries.position(0) == marks.fencePosition();
    }

    private void saveMarks(Topic topic, RedriveMarks marks) {
        String unused = shard.execute(outcome -> StateCommands.putSetting(key(topic), marks.text(), outcome));
    }

    private SettingKey key(Topic topic) {
        return new SettingKey(NAMESPACE, topic.name() + '/' + shard.brokerName() + "/0");
    }
}
