package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.IndexPage;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.MergedScan;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.admin.common.TraceRules;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.NewestMessages;
import io.ternmq.shard.command.StateCommands;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Browses and looks up messages. Admin threads only. */
public final class Messages implements MessageAdmin {
    /** The maximum number of partitions in one scan. */
    static final int PARTITIONS_MAX = 256;
    /** The maximum number of messages examined for one filtered page. */
    static final int SCAN_COUNT_MAX = 50_000;

    /** The key index holds only hashes, so a lookup examines more entries than it returns. */
    static final int CANDIDATES_PER_MESSAGE = 4;

    private static final long SCAN_BYTES_MAX = 64L * 1024 * 1024;

    private final ShardAccess shard;

    Messages(ShardAccess shard) {
        this.shard = shard;
    }

    @Override
    public Page<MessageView> browse(MessageQuery query, Page.Request page) {
        return scan(List.of(browsable(query.topic())), query, record -> true, page.after(), page.limit())
                .page(page.limit());
    }

    @Override
    public Records read(String name, int partition, long offset, int countMax, int codecs) {
        Topic topic = browsable(name);
        if (NameEscaping.isReserved(name) || Names.isInternalTopic(name)) {
            // Their records need a check or a change each.
            throw AdminException.unsupported("topic: '" + name + "' (expected: one that applications write)");
        }
        ShardAccess.requireQueue(topic, partition);
        if (countMax < 1) {
            throw AdminErrors.illegal("count: " + countMax + " (expected: 1 or more)");
        }
        int queueNo = topic.queueNo(partition);
        long from = Math.max(offset, shard.queues().minOffset(queueNo));
        var page = new RecordPage(countMax, codecs);
        ReadResult result =
                shard.reader().read(queueNo, from, RecordPage.limits(countMax), TagFilter.ALL, page, shard.scratch());
        long nextOffset = switch (result.end()) {
            case BEFORE_MIN -> shard.queues().minOffset(queueNo);
            case BEHIND_MAX -> offset;
            case LIMIT, QUEUE_END -> result.nextOffset();
        };
        return new Records(page.toBytes(), nextOffset);
    }

    @Override
    public Tail tail(MessageQuery query, String cursor, int limit) {
        PageSize.checkCount(limit);
        Topic topic = browsable(query.topic());
        if (!cursor.isEmpty()) {
            MergedScan<MessageView> scan = scan(List.of(topic), query, record -> true, cursor, limit);
            return new Tail(scan.take(limit), scan.cursor(), !scan.isFinished());
        }
        Map<Integer, Long> ends = IntStream.of(queueIds(topic, query.partition()))
                .mapToObj(topic::queueNo)
                .collect(Collectors.toMap(queueNo -> queueNo, shard.queues()::maxOffset));
        return new Tail(List.of(), new ScanCursor(ends).text(), false);
    }

    /** Returns the topic; throws if it does not exist or the caller may not read its messages. */
    private Topic browsable(String name) {
        shard.principal().requireBrowse(name);
        return shard.topic(name);
    }

    /**
     * @param topics scanned together; the query's topic is ignored
     * @param isWanted a condition in addition to the query's filter
     * @param limit how many messages the caller will take
     */
    MergedScan<MessageView> scan(
            List<Topic> topics, MessageQuery query, Predicate<MessageRecord> isWanted, String cursor, int limit) {
        ScanCursor start = ScanCursor.parse(cursor);
        var budget = new PartitionScan.Budget(SCAN_COUNT_MAX, SCAN_BYTES_MAX);
        var share = PartitionScan.Share.of(
                limit,
                topics.stream()
                        .mapToInt(topic -> queueIds(topic, query.partition()).length)
                        .sum());
        List<PartitionScan> scans = new ArrayList<>();
        for (Topic topic : topics) {
            for (int queueId : queueIds(topic, query.partition())) {
                int queueNo = topic.queueNo(queueId);
                ScanCursor.Window window = start.remaining(queueNo, stored(queueNo, query), query);
                scans.add(new PartitionScan(shard, queueNo, window, query, isWanted, budget, share));
            }
        }
        return new MergedScan<>(scans, Comparator.comparing(MessageView::stored), query.newestFirst());
    }

    private int[] queueIds(Topic topic, @Nullable Integer only) {
        int[] queueIds = shard.queueIds(topic, only);
        MergedScan.checkPartitions(queueIds.length, PARTITIONS_MAX);
        return queueIds;
    }

    private ScanCursor.Window stored(int queueNo, MessageQuery query) {
        return new ScanCursor.Window(
                query.from() == null ? shard.queues().minOffset(queueNo) : offsetOf(queueNo, query.from()),
                query.to() == null ? shard.queues().maxOffset(queueNo) : offsetOf(queueNo, query.to()));
    }

    private long offsetOf(int queueNo, Instant time) {
        return shard.reader().offsetOfTime(queueNo, time.toEpochMilli(), shard.scratch());
    }

    @Override
    public MessageView get(String topic, String id) {
        return searchIn(browsable(topic).name()).get(topic, id);
    }

    @Override
    public List<MessageView> byKey(String topic, String key, int countMax, int bodyBytesMax) {
        return searchIn(browsable(topic).name()).byKey(key, countMax, bodyBytesMax);
    }

    @Override
    public List<MessageView> search(String text, int countMax, int bodyBytesMax) {
        shard.principal().requireRead();
        return searchIn(null).search(text, countMax, bodyBytesMax);
    }

    private SearchRules<MessageView> searchIn(@Nullable String topic) {
        return new SearchRules<>(new IndexedMessages(shard, topic));
    }

    /**
     * Finds messages by key, tag or producer-assigned id, newest first.
     *
     * @param sink receives the records until it returns false
     */
    public void find(MessageKeyQuery query, RecordSink sink) {
        long[] positions = candidates(query);
        MatchingRecords matching = new MatchingRecords(query, sink);
        for (int i = 0; i < positions.length && matching.wantsMore(); i++) {
            var _ = shard.reader().readAt(positions[i], onlyVisible(matching), shard.scratch());
        }
    }

    /** The log and its key index keep the records of a deleted topic until retention has freed their space. */
    RecordSink onlyVisible(RecordSink sink) {
        DeletedTopics deleted = DeletedTopics.of(shard.broker().catalog());
        var record = new MessageRecord();
        return (buffer, index, length, offset) -> !deleted.contains(record.wrap(buffer, index, length))
                && shard.mayRead(record)
                && sink.accept(buffer, index, length, offset);
    }

    private long[] candidates(MessageKeyQuery query) {
        Topic topic = query.byTag()
                ? shard.find(query.topic())
                : shard.broker().catalog().topic(query.topic());
        if (topic == null) {
            return new long[0];
        }
        var newest = new NewestMessages(topic, shard.reader(), shard.queues(), shard.scratch());
        return query.byTag()
                ? newest.ordered(new TagSearch(shard.queues(), shard.reader(), shard.scratch()).find(topic, query))
                : newest.withKey(
                        shard.shard().keys(),
                        query.key(),
                        query.fromMs(),
                        query.toMs(),
                        query.countMax() * CANDIDATES_PER_MESSAGE);
    }

    /** Returns index entries starting at an offset. Throws if the partition does not exist. */
    public IndexPage index(String topicName, int queueId, long from, int countMax) {
        Topic topic = shard.topic(topicName);
        ShardAccess.requireQueue(topic, queueId);
        int queueNo = topic.queueNo(queueId);
        QueueIndex queues = shard.queues();
        IndexEntries entries = new IndexEntries(countMax);
        int count = queues.copy(queueNo, Math.max(0, from), countMax, entries);
        return new IndexPage(
                queues.minOffset(queueNo),
                queues.maxOffset(queueNo),
                IntStream.range(0, count)
                        .mapToObj(i -> new IndexPage.Entry(entries.position(i), entries.size(i), entries.tagHash(i)))
                        .toList());
    }

    /**
     * Reads messages without consuming them, starting at a group's committed offsets. Leased messages are included.
     *
     * @param queueId null for all
     * @param bytesMax the limit per partition
     * @return the number of messages remaining after those read
     */
    public long peek(
            String group, String topicName, @Nullable Integer queueId, int countMax, int bytesMax, RecordSink sink) {
        Topic topic = shard.topic(topicName);
        int count = 0;
        long rest = 0;
        for (PartitionOffsets offsets : new Consumption(shard).of(group, List.of(topicName))) {
            long next = offsets.next();
            if (queueId != null && queueId != offsets.partition()) {
                continue;
            }
            if (count < countMax) {
                next = Holes.skip(shard.queues(), topic.queueNo(offsets.partition()), next);
                ReadLimits limits = new ReadLimits(countMax - count, bytesMax, countMax);
                ReadResult result = shard.reader()
                        .read(topic.queueNo(offsets.partition()), next, limits, TagFilter.ALL, sink, shard.scratch());
                count += result.count();
                next = result.nextOffset();
            }
            rest += Math.max(0, offsets.end() - next);
        }
        return rest;
    }

    /** Returns the message originally stored at this position; null if it no longer exists. */
    @Nullable
    MessageView at(long position, int bodyBytesMax) {
        MessageView[] found = {null};
        MessageRecord record = new MessageRecord();
        boolean _ = read(position, (buffer, index, length, offset) -> {
            found[0] = MessageViews.of(record.wrap(buffer, index, length), bodyBytesMax, shard);
            return true;
        });
        return found[0];
    }

    /**
     * Reads the message originally stored at this log position. Also finds relocated messages and transactional (half)
     * messages.
     *
     * @return false if the message no longer exists
     */
    public boolean read(long position, RecordSink sink) {
        if (shard.broker().readMessage(position, onlyVisible(sink), shard.scratch())) {
            return true;
        }
        long half = shard.execute(outcome -> StateCommands.locateHalfMessage(position, outcome));
        return half != position && shard.broker().readMessage(half, onlyVisible(sink), shard.scratch());
    }

    @Override
    public MessageTrace trace(String topic, String id) {
        return new TraceRules(new Traces(shard, get(topic, id), group -> true)).trace();
    }

    @Override
    public MessageTrace traceIn(String topic, String id, List<String> groups) {
        return new TraceRules(new Traces(shard, get(topic, id), Set.copyOf(groups)::contains)).trace();
    }

    @Override
    public SentMessage resend(String topic, String id, Edit edit) {
        MessageView message = get(topic, id);
        String to = edit.topic() == null ? topic : edit.topic();
        ResendRequest[] copy = {null};
        boolean found = shard.broker()
                .readMessage(
                        OffsetMessageId.decode(message.offsetId()).position(),
                        (buffer, index, length, offset) -> {
                            MessageRecord record = new MessageRecord().wrap(buffer, index, length);
                            ResendRequest edited = ResendRequest.of(record, to).edited(edit.body(), edit.properties());
                            Topic same = to.equals(topic) ? shard.topic(topic) : null;
                            copy[0] = edited.toQueue(edited.queueLike(record, record.queueId(), same));
                            return true;
                        },
                        shard.scratch());
        if (!found) {
            throw SearchRules.unknownMessage(topic, id);
        }
        return shard.payingProducer().send(copy[0].with(null, Map.of(PropertyNames.UNIQUE_KEY, "")));
    }
}
