package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TimeSearch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.NewestMessages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Every filter and lookup of a partition must agree with reading all of it, wherever its records are by now. */
final class LookupCheck {
    private static final int SAMPLE_COUNT = 3;

    private final CommitLog log;
    private final Catalog catalog;
    private final Topic topic;
    private final ReadScratch scratch;
    private final List<Found> all;

    /** A read stops at an open transaction, unlike a lookup. */
    private long readEnd;

    private record Found(
            long offset,
            long firstPosition,
            long storedMs,
            long bornMs,
            String key,
            @Nullable String tag) {
        static Found of(MessageRecord record) {
            return new Found(
                    record.queueOffset(),
                    FormerPosition.first(record),
                    record.storeTimestamp(),
                    record.bornTimestamp(),
                    Objects.requireNonNull(record.property(PropertyNames.KEYS)),
                    record.property(PropertyNames.TAGS));
        }
    }

    LookupCheck(CommitLog log, Catalog catalog, String topic, ReadScratch scratch) {
        this.log = log;
        this.catalog = catalog;
        this.topic = catalog.topic(topic);
        this.scratch = scratch;
        this.all = read(TagFilter.ALL);
    }

    void run(Random random) {
        assertThat(read(hash -> hash == TagHash.of("red")).equals(where(found -> "red".equals(found.tag))))
                .as("the tag filter of %s", topic.name())
                .isTrue();
        for (int i = 0; i < Math.min(SAMPLE_COUNT, all.size()); i++) {
            Found sample = all.get(random.nextInt(all.size()));
            checkId(sample);
            checkTimes(sample);
            checkKey(sample.key, 0, Long.MAX_VALUE, 1 + random.nextInt(3));
            checkKey(sample.key, random.nextBoolean() ? 0 : sample.storedMs, sample.storedMs, 2);
        }
    }

    private void checkId(Found sample) {
        List<Found> found = new ArrayList<>();
        var _ = FormerPosition.read(log.reader(), log.keys(), catalog, sample.firstPosition, into(found), scratch);
        assertThat(found).as("the lookup by id in %s", topic.name()).containsExactly(sample);
    }

    private void checkTimes(Found sample) {
        long offset = log.reader().offsetOfTime(topic.queueNo(0), sample.storedMs, scratch);
        assertThat(where(found -> found.offset >= offset).get(0))
                .as("the seek by store time in %s", topic.name())
                .isEqualTo(where(found -> found.storedMs >= sample.storedMs).get(0));

        // This search also sees the messages of aborted transactions.
        TimeSearch search = log.reader().searchTimestamp(topic.queueNo(0), sample.bornMs);
        while (!search.step(scratch)) {
            assertThat(search.offset()).isEqualTo(TimeSearch.NONE);
        }
        assertThat(search.offset())
                .as("the seek by timestamp in %s", topic.name())
                .isBetween(
                        log.queues().minOffset(topic.queueNo(0)),
                        where(found -> found.bornMs >= sample.bornMs).get(0).offset);
    }

    /** Only a moved message makes the search skip the index entries of deleted and aborted messages. */
    private void checkKey(String key, long fromMs, long toMs, int countMax) {
        boolean hasMoved = log.queues().movedEnd(topic.queueNo(0)) > 0;
        boolean hasReadAll = readEnd == log.queues().highWatermark(topic.queueNo(0));
        List<Found> found = new ArrayList<>();
        LongStream.of(new NewestMessages(topic, log.reader(), log.queues(), scratch)
                        .withKey(log.keys(), key, fromMs, toMs, hasMoved && hasReadAll ? countMax : 10_000))
                .forEach(position -> log.reader().readAt(position, into(found), scratch));
        List<Found> expected =
                where(each -> each.key.equals(key) && each.storedMs >= fromMs && each.storedMs <= toMs).stream()
                        .sorted(Comparator.comparingLong(Found::offset).reversed())
                        .limit(countMax)
                        .toList();
        // The messages of an earlier topic of this name may follow.
        assertThat(found.stream().filter(each -> each.offset < readEnd).limit(expected.size()))
                .as("the newest %d with key %s in %s", countMax, key, topic.name())
                .containsExactlyElementsOf(expected);
    }

    private List<Found> where(Predicate<Found> test) {
        return all.stream().filter(test).toList();
    }

    private List<Found> read(TagFilter filter) {
        List<Found> found = new ArrayList<>();
        var limits = new ReadLimits(1 << 20, 1 << 30, 1 << 20);
        var result = new ReadResult(log.queues().minOffset(topic.queueNo(0)), 0, 0, 0, ReadResult.End.LIMIT);
        while (result.end() == ReadResult.End.LIMIT) {
            result = log.reader().read(topic.queueNo(0), result.nextOffset(), limits, filter, into(found), scratch);
        }
        readEnd = result.nextOffset();
        return found;
    }

    private static RecordSink into(List<Found> found) {
        return (buffer, index, length, offset) -> found.add(Found.of(new MessageRecord().wrap(buffer, index, length)));
    }
}
