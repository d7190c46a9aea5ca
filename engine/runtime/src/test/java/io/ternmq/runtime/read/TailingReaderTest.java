package io.ternmq.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.UnavailableException;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.StandInEngine;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader that keeps up with four partitions of a remote engine. */
class TailingReaderTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final List<Partition> PARTITIONS = IntStream.range(0, 4)
            .mapToObj(id -> new Partition("orders", "a", id))
            .toList();

    private final long[] ends = new long[PARTITIONS.size()];
    private final List<ReadRequest> requests = new ArrayList<>();
    private final List<OpenPoll> polls = new ArrayList<>();
    private boolean holdsPolls;
    private boolean fails;
    private Reader reader;

    private record OpenPoll(ReadRequest request, CompletableFuture<ReadResponse> response) {}

    private final StandInEngine engine = new StandInEngine() {
        @Override
        public int readAheadCount() {
            return 1_000;
        }

        @Override
        public CompletableFuture<OffsetRange> range(Partition partition) {
            return CompletableFuture.completedFuture(new OffsetRange(0, ends[partition.id()]));
        }

        @Override
        public CompletableFuture<ReadResponse> read(ReadRequest request) {
            requests.add(request);
            if (fails && request.partition().id() == 0) {
                return CompletableFuture.failedFuture(new UnavailableException("no leader"));
            }
            if (request.waitAtMost().isZero()) {
                return CompletableFuture.completedFuture(respond(request));
            }
            var poll = new OpenPoll(request, new CompletableFuture<>());
            polls.add(poll);
            completePolls();
            return poll.response();
        }
    };

    @BeforeEach
    void startTailing() {
        engine.partitions(CompletableFuture.completedFuture(PARTITIONS));
        reader = EngineMQ.of(engine, OpenOptions.NONE).reader("orders").open();
        for (int i = 0; i < EngineReader.TAILING_READS; i++) {
            append(1, 1);
            assertThat(reader.read(100, LONG)).hasSize(1);
        }
        requests.clear();
    }

    @Test
    void onlyPartitionsThatHadMessagesAreAskedAgain() {
        for (int i = 0; i < 10; i++) {
            append(1, 3);
            append(2, 2);
            assertThat(reader.read(100, LONG)).hasSize(5);
        }
        assertThat(requests).hasSize(4 + 9 * 2);
    }

    @Test
    void aResponseThatDoesNotFitIsKeptForTheNextRead() {
        append(1, 6);
        append(2, 6);
        assertThat(reader.read(10, LONG)).hasSize(6);
        assertThat(reader.read(10, LONG)).hasSize(6);
        assertThat(requests).hasSize(4 + 1);
    }

    @Test
    void aWaitThatIsShorterThanARoundTripStillFindsMessages() {
        holdsPolls = true;
        append(3, 2);
        assertThat(reader.read(100, Duration.ofMillis(1))).hasSize(2);
    }

    @Test
    void aFailedPartitionIsReportedAndLosesNoMessageOfTheOthers() {
        fails = true;
        append(3, 2);
        int count = 0;
        for (int i = 0; i < 2 * PARTITIONS.size(); i++) {
            try {
                count += reader.read(100, LONG).size();
            } catch (UnavailableException expected) {
                // depends on which partition's turn it is
            }
        }
        assertThat(count).isEqualTo(2);
        assertThatThrownBy(() -> reader.read(100, LONG)).isInstanceOf(UnavailableException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyMessageIsReadOnceAndInOrderThroughBurstsAndSeeks(long seed) {
        var random = new Random(seed);
        long[] positions = ends.clone();
        for (int step = 0; step < 3_000; step++) {
            for (int i = random.nextInt(3); i >= 0; i--) {
                append(random.nextInt(ends.length), random.nextInt(200) == 0 ? 500 : random.nextInt(10));
            }
            if (random.nextInt(100) == 0) {
                int id = random.nextInt(ends.length);
                positions[id] = Math.max(0, positions[id] - random.nextInt(20));
                reader.seek(PARTITIONS.get(id), positions[id]);
            }
            int countMax = random.nextInt(30) == 0 ? 5 : 100;
            boolean isBehind = !Arrays.equals(positions, ends);
            List<ReceivedMessage> read = reader.read(countMax, isBehind ? LONG : Duration.ZERO);
            assertThat(read.size()).isBetween(isBehind ? 1 : 0, countMax);
            for (ReceivedMessage message : read) {
                assertThat(message.offset())
                        .isEqualTo(positions[message.partition().id()]++);
            }
        }
    }

    private void append(int id, int count) {
        ends[id] += count;
        completePolls();
    }

    private void completePolls() {
        polls.removeIf(poll -> !holdsPolls
                && poll.request().offset() < ends[poll.request().partition().id()]
                && poll.response().complete(respond(poll.request())));
    }

    private ReadResponse respond(ReadRequest request) {
        long end = Math.min(ends[request.partition().id()], request.offset() + request.countMax());
        List<StoredMessage> messages = LongStream.range(request.offset(), end)
                .mapToObj(offset -> new StoredMessage(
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
        return new ReadResponse(messages, end);
    }
}
