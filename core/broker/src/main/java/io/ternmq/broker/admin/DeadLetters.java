package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeadLetterRules;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.retention.Purge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lists, resolves and purges dead letters. Their {@linkplain DeadLetterMarks marks} are written atomically with each
 * resent message. Admin threads only.
 */
public final class DeadLetters extends DeadLetterRules<Topic> {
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
        ScanCursor.Window offsets = offsets(topic);
        return new Summary(group, offsets.end() - offsets.begin(), marks(topic).unresolvedBefore(offsets.end()));
    }

    @Override
    protected ScanCursor.Window offsets(Topic topic) {
        int queueNo = topic.queueNo(0);
        return new ScanCursor.Window(
                shard.queues().minOffset(queueNo), shard.queues().maxOffset(queueNo));
    }

    @Override
    protected Page<DeadLetter> scan(
            List<Topic> topics,
            MessageQuery query,
            BiPredicate<@Nullable String, @Nullable String> isWanted,
            Page.Request page) {
        topics.forEach(topic -> shard.principal().requireBrowse(topic.name()));
        Map<String, DeadLetterMarks> marks = new HashMap<>();
        topics.forEach(topic -> marks.put(topic.name(), marks(topic)));
        Predicate<MessageRecord> condition = record ->
                isWanted.test(record.property(PropertyNames.FAILURE), ResentProperties.originTopic(record::property));
        return messages.scan(topics, query, condition, page.after(), page.limit())
                .page(page.limit())
                .map(message -> view(message, Objects.requireNonNull(marks.get(message.topic()))));
    }

    @Override
    protected @Nullable String failure(DeadLetter letter) {
        return letter.message().properties().get(PropertyNames.FAILURE);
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
    protected boolean hasGroup(String group) {
        return shard.findGroup(group) != null;
    }

    @Override
    protected void requireWritable(String name) {
        Topic topic = shard.catalog().topic(name);
        if (topic == null) {
            throw unknownTopic(name);
        }
        if (Names.isWrittenByBroker(name)
                || !Permission.isWritable(topic.config().permission())) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the topic '" + name + "' is not writable");
        }
    }

    @Override
    protected @Nullable AdminException rejection(RuntimeException failure) {
        if (failure instanceof RejectedException rejected) {
            return rejected.toAdminException();
        }
        return failure instanceof MalformedMessageException
                ? AdminException.invalid(String.valueOf(failure.getMessage()))
                : null;
    }

    @Override
    protected void resend(Resend resend, List<Long> offsets, Consumer<ResendResult> results) {
        redriveLock.lock();
        try {
            Topic dead = topic(resend.group());
            DeadLetterMarks marks = marks(dead);
            if (resend.resolution().action() == Action.DISCARD) {
                discard(resend, dead, offsets, marks).forEach(results);
                return;
            }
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

    /** Marks dead letters in one commit, up to the first that is rejected. */
    private List<ResendResult> discard(Resend resend, Topic dead, List<Long> offsets, DeadLetterMarks marks) {
        List<ResendResult> results = new ArrayList<>();
        try {
            for (long offset : offsets) {
                MessageRecord record = read(resend, dead, offset);
                ResendResult result = decide(resend, record, marks);
                if (record != null && result == ResendResult.SENT) {
                    resend.requirePermitted(ResentProperties.originTopic(record::property));
                    marks.add(offset, record.position());
                }
                results.add(result);
            }
        } catch (AdminException | RejectedException rejection) {
            if (results.isEmpty()) { // otherwise it fails again as the first of the next call
                throw rejection;
            }
        }
        shard.change(marks.takeChanges()::store);
        return results;
    }

    private static ResendResult decide(Resend resend, @Nullable MessageRecord record, DeadLetterMarks marks) {
        if (record == null) {
            return ResendResult.MISSING;
        }
        return resend.skipsMarked() && marks.isResolved(record.queueOffset(), record::position)
                ? ResendResult.MARKED
                : ResendResult.SENT;
    }

    /** Adds a dead letter's copy to the sends and its mark to the marks, unless it is skipped. */
    private ResendResult start(Resend resend, Topic dead, long offset, DeadLetterMarks marks, SendSequence sends) {
        MessageRecord record = read(resend, dead, offset);
        ResendResult result = decide(resend, record, marks);
        if (record == null || result != ResendResult.SENT) {
            return result;
        }
        boolean isOriginDeleted = DeletedTopics.of(shard.broker().catalog()).containsOriginOf(record);
        String topic = resend.topic(
                ResentProperties.originTopic(record::property),
                name -> shard.catalog().topic(name) != null,
                isOriginDeleted);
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
        ResendRequest copy =
                original.edited(resend.edit(offset).body(), resend.edit(offset).properties());
        int queueId = originQueue(record, copy, topic, isOriginDeleted);
        if (resend.isRetry() && queueId >= 0) {
            added.put(PropertyNames.ORIGIN_QUEUE_ID, Integer.toString(queueId)); // for its next failure
        }
        // An unchanged retry is part of consuming, which a quota must not stop.
        InternalProducer producer =
                resend.isRetry() && copy.hasContentOf(original) ? shard.producer() : shard.payingProducer();
        ResendRequest routed = (resend.isRetry() ? copy : copy.toQueue(queueId)).with(null, added);
        marks.add(offset, record.position());
        sends.start(producer, routed.with(marks.takeChanges()));
        return ResendResult.SENT;
    }

    /** Returns the queue that a Kafka producer has chosen for the message, if its copy belongs there. */
    private int originQueue(MessageRecord letter, ResendRequest copy, String topic, boolean isOriginDeleted) {
        if (isOriginDeleted || !topic.equals(ResentProperties.originTopic(letter::property))) {
            return SendTarget.ANY_QUEUE;
        }
        long queueId = MessageProperties.number(letter.property(PropertyNames.ORIGIN_QUEUE_ID), SendTarget.ANY_QUEUE);
        return copy.queueLike(letter, queueId, shard.catalog().topic(topic));
    }

    /** Returns the group's retry topic, which every kind of consumer reads, and creates it if it is missing. */
    private String retryTopic(String group) {
        return putIfAbsent(TopicTemplate.retryTopic(shard.group(group)));
    }

    private String putIfAbsent(TopicConfig config) {
        if (shard.catalog().topic(config.name()) == null) {
            Topic _ = shard.execute(outcome -> StateCommands.putTopicIfAbsent(config, outcome));
        }
        return config.name();
    }

    /** Returns null if the dead letter no longer exists. */
    private @Nullable MessageRecord read(Resend resend, Topic dead, long offset) {
        List<MessageRecord> found = new ArrayList<>(1);
        ReadResult _ = shard.shard()
                .reader()
                .read(
                        dead.queueNo(0),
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
        return found.isEmpty() || resend.isReplaced(offset, () -> MessageViews.offsetId(found.get(0), shard))
                ? null
                : found.get(0);
    }

    @Override
    protected boolean hasRetention(Topic topic) {
        return topic.retention().isDeclared();
    }

    @Override
    protected long deleteBefore(Topic topic, long end) {
        long begin = offsets(topic).begin();
        List<Long> _ =
                shard.execute(outcome -> Purge.before(topic.name(), List.of(0), List.of(end), shard.queues(), outcome));
        ResolvedPages.Changes pages =
                new ResolvedPages(shard.shard().catalog().table(), topic.name(), topic.queueNo(0)).takeChanges(end);
        if (!pages.deleted().isEmpty()) {
            shard.change(decision -> {
                decision.requireSpace(Decision.RECORDS_BYTES);
                pages.apply(decision);
            });
        }
        return Math.max(0, end - begin);
    }

    @Override
    protected void delete(Topic topic) {
        // One command, because marks that outlive their topic could hide the next dead letters.
        shard.change(decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            StateCommands.deleteTopic(decision, topic.name());
            decision.delete(DeadLetterMarks.key(shard, topic));
        });
    }

    private static DeadLetter view(MessageView message, DeadLetterMarks marks) {
        return new DeadLetter(
                message.topic().substring(Names.DEAD_LETTER_PREFIX.length()),
                message,
                ResentProperties.originTopic(message.properties()::get),
                marks.isResolved(
                        message.offset(),
                        () -> OffsetMessageId.decode(message.offsetId()).position()));
    }

    private DeadLetterMarks marks(Topic topic) {
        return new DeadLetterMarks(shard, topic);
    }
}
