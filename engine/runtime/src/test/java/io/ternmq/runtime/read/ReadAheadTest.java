package io.ternmq.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadAheadTest {
    private static final int FETCH_COUNT = 333;
    private static final int PARTITIONS = 12;

    private final long[] ends = new long[PARTITIONS];
    private final List<ReadRequest> requests = new ArrayList<>();
    private final ReadAhead readAhead = new ReadAhead(this::respond, FETCH_COUNT);
    private boolean failsAhead;

    /** Every third offset is filtered out. */
    private CompletableFuture<ReadResponse> respond(ReadRequest request) {
        requests.add(request);
        if (failsAhead && request.countMax() == FETCH_COUNT) {
            return CompletableFuture.failedFuture(new UnavailableException("no leader"));
        }
        long end = ends[request.partition().id()];
        List<StoredMessage> messages = matching(request.offset(), end, request.countMax()).stream()
                .map(offset -> new StoredMessage(
                        request.partition(),
                        offset,
                        "id",
                        new byte[0],
                        StoredMessage.SenderHeaders.of(Map.of()),
                        Map.of(),
                        1,
                        Instant.EPOCH,
                        Instant.EPOCH,
                        StoredFields.NONE))
                .toList();
        long next = messages.size() == request.countMax()
                ? messages.get(messages.size() - 1).offset() + 1
                : end;
        return CompletableFuture.completedFuture(new ReadResponse(messages, next));
    }

    private static List<Long> matching(long from, long end, int countMax) {
        return LongStream.range(from, end)
                .filter(offset -> offset % 3 != 0)
                .limit(countMax)
                .boxed()
                .toList();
    }

    private ReadResponse read(int partition, long offset, int countMax) {
        return readAhead.read(request(partition, offset, countMax));
    }

    private static ReadRequest request(int partition, long offset, int countMax) {
        return new ReadRequest("g", new Partition("t", "b", partition), offset, Filter.all(), countMax, Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void returnsEveryMessageOnceAndInOrderThroughAppendsSeeksAndFailures(long seed) {
        var random = new Random(seed);
        long[] positions = new long[PARTITIONS];
        for (int step = 0; step < 3_000; step++) {
            int partition = random.nextInt(PARTITIONS);
            ends[partition] += random.nextInt(4) == 0 ? random.nextInt(800) : 0;
            failsAhead = random.nextInt(10) == 0;
            if (random.nextInt(30) == 0) {
                positions[partition] = random.nextLong(ends[partition] + 1);
            }
            int countMax = 1 + random.nextInt(300);
            List<Long> expected = matching(positions[partition], ends[partition], countMax);

            ReadResponse response = read(partition, positions[partition], countMax);

            List<Long> offsets =
                    response.messages().stream().map(StoredMessage::offset).toList();
            assertThat(offsets.isEmpty()).isEqualTo(expected.isEmpty());
            assertThat(offsets).isEqualTo(expected.subList(0, offsets.size()));
            assertThat(matching(positions[partition], response.nextOffset(), Integer.MAX_VALUE))
                    .isEqualTo(offsets);
            positions[partition] = response.nextOffset();
        }
    }

    @Test
    void theSecondPrefetchIsSentWhenTheFirstArrivesAndNoThirdFollows() {
        ends[0] = 100_000;
        var arrival = new CompletableFuture<Boolean>();
        var held = new ReadAhead(
                request ->
                        requests.size() == 2 ? respond(request).thenCombine(arrival, (r, any) -> r) : respond(request),
                FETCH_COUNT);
        long offset = held.read(request(0, 0, 100)).nextOffset();
        assertThat(requests).hasSize(2);
        held.read(request(0, offset, 100));
        assertThat(requests).hasSize(3);

        arrival.complete(true);

        assertThat(requests)
                .hasSize(4)
                .extracting(ReadRequest::offset)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void readsAheadOnlyInABacklogAndInFewPartitions() {
        ends[0] = 50;
        assertThat(read(0, 0, 100).messages()).hasSize(33);
        assertThat(requests).hasSize(1);

        for (int partition = 0; partition < PARTITIONS; partition++) {
            ends[partition] = 10_000;
            assertThat(read(partition, 50, 100).messages()).hasSize(100);
        }
        assertThat(requests)
                .filteredOn(request -> request.countMax() == FETCH_COUNT)
                .hasSize(ReadAhead.PARTITIONS_MAX);
    }
}
