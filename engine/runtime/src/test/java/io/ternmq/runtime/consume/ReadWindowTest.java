package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.BatchSize;
import io.ternmq.Partition;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.consume.ReadWindow.Entry;
import io.ternmq.runtime.consume.ReadWindow.Returned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReadWindowTest implements ReadWindow.Owner {

    private static final Partition PARTITION = new Partition("orders", "a", 0);
    private static final int MESSAGE_COUNT = 200;

    private final PlayedEngine engine = new PlayedEngine();
    private final List<List<Entry>> running = new ArrayList<>();

    /** The keys of the messages that were read and are not finished, by offset. */
    private final SortedMap<Long, String> unfinished = new TreeMap<>();

    @Override
    public void dispatch(List<List<Entry>> pieces) {
        running.addAll(pieces);
    }

    @Override
    public void onSettled() {}

    static LongStream seeds() {
        long first = Long.getLong("ternmq.seed", 1);
        return LongStream.range(first, first + 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noMessagePassesAnUnfinishedOneOfItsKeyAndNoOffsetPassesAny(long seed) {
        var random = new Random(seed);
        Ordering ordering = List.of(Ordering.values()).get(random.nextInt(Ordering.values().length));
        var window = new ReadWindow(engine, PARTITION, ordering, BatchSize.upTo(1 + random.nextInt(4)), this);
        long readOffset = 0;
        boolean isReading = false;
        for (int step = 0;
                step < 100 * MESSAGE_COUNT && (readOffset < MESSAGE_COUNT || !unfinished.isEmpty());
                step++) {
            isReading |= window.hasRoom() && readOffset < MESSAGE_COUNT;
            int choice = random.nextInt(4);
            if (choice == 0 && isReading) {
                List<StoredMessage> read = LongStream.range(readOffset, readOffset + 1 + random.nextInt(8))
                        .mapToObj(offset ->
                                message(offset, List.of("", "a", "b", "c").get(random.nextInt(4))))
                        .toList();
                read.forEach(message -> unfinished.put(message.offset(), message.orderingKey()));
                dispatch(window.add(read, readOffset));
                readOffset += read.size();
                isReading = false;
            } else if (choice == 1) {
                window.setPaused(random.nextInt(4) == 0);
                engine.turnClock();
            } else if (!running.isEmpty()) {
                run(window, running.remove(random.nextInt(running.size())), random);
            }
            assertThat(window.completedOffset(readOffset))
                    .isEqualTo(unfinished.isEmpty() ? readOffset : unfinished.firstKey());
        }

        assertThat(unfinished).isEmpty();
        assertThat(readOffset).isGreaterThanOrEqualTo(MESSAGE_COUNT);
        assertThat(window.isSettled()).isTrue();
    }

    private void run(ReadWindow window, List<Entry> piece, Random random) {
        List<Returned> returned = new ArrayList<>();
        Set<String> stoppedKeys = new HashSet<>();
        for (Entry entry : piece) {
            String key = entry.message().orderingKey();
            if (entry.isOrdered() && stoppedKeys.contains(key)) {
                returned.add(Returned.skipped(entry));
                continue;
            }
            if (window.ordering().covers(key)) {
                assertThat(unfinished.headMap(entry.message().offset())).doesNotContainValue(key);
            }
            if (random.nextInt(5) == 0) {
                stoppedKeys.add(key);
                returned.add(new Returned(entry, Duration.ofSeconds(random.nextInt(2))));
            } else {
                assertThat(unfinished.remove(entry.message().offset())).isNotNull();
                window.finish(List.of(entry));
            }
        }
        window.end(piece, returned);
    }

    @Test
    void readingPausesOnceTheLimitWaitsBehindAFailedMessage() {
        var window = new ReadWindow(engine, PARTITION, Ordering.KEYS, BatchSize.upTo(1), this);
        List<Entry> first = window.add(List.of(message(0, "stuck")), 0).getFirst();
        window.end(first, List.of(new Returned(first.getFirst(), Duration.ofHours(1))));

        long offset = 1;
        for (; window.hasRoom(); offset++) {
            assertThat(window.add(List.of(message(offset, "stuck")), offset)).isEmpty();
        }

        assertThat(offset).isEqualTo(ReadWindow.COUNT_MAX);
    }

    private static StoredMessage message(long offset, String key) {
        var headers = new StoredMessage.SenderHeaders(
                List.of(), Optional.empty(), Optional.of(key).filter(text -> !text.isEmpty()), Optional.empty(), 0);
        return new StoredMessage(
                PARTITION,
                offset,
                "id" + offset,
                new byte[0],
                headers,
                Map.of(),
                1,
                Instant.EPOCH,
                Instant.EPOCH,
                StoredFields.NONE);
    }
}
