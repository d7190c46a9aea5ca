package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.receive.OffsetReadRequest;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.lease.LaneMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The writer overwrites the copy of the log's end while an event loop reads from it. */
final class OutrunReadTest {
    private static final TopicSubscription ALL =
            TopicSubscription.parse("orders", TopicSubscription.TYPE_TAG, TopicSubscription.EVERYTHING, 0);

    private final ShardFixture shard = new ShardFixture(new FaultyDisk(7)::root, LogSettings.defaults());
    private final Broker broker =
            new Broker(shard.shard(), new Membership(shard.clock), new CommittedReplies(), shard.clock);
    private final ConsumeService service =
            new ConsumeService(broker, new ConsumerRules(broker, new CreationRules(true, true)));
    private final Sender consumer = new Sender(shard, true);

    @BeforeEach
    void send() {
        int queueNo = shard.topic("orders", 1).queueNo(0);
        shard.topic("filler", 1);
        shard.send("orders", "before the copy");
        shard.work();
        assertThat(shard.log().reader().isInMemory(queueNo, 0, new IndexEntries(1)))
                .isFalse();
        shard.purge("orders");
        shard.send("orders", "wanted");
        shard.work();
    }

    @AfterEach
    void close() {
        broker.close();
        shard.close();
    }

    @Test
    void aReadByOffsetIsRepeatedOnAReaderThread() {
        var collector = new Collector<RecordSink, OffsetReadResult>() {
            @Override
            RecordSink sink() {
                return (buffer, index, length, offset) -> offsets.add(offset);
            }
        };
        service.read(
                consumer,
                new OffsetReadRequest("billing", "orders", 0, ALL, false, 1, -1, 1, 1_000, 0, -1, false),
                collector);
        collector.assertRepeated();
    }

    @Test
    void aReceiveIsRepeatedOnAReaderThread() {
        final class Leases extends Collector<LeasedMessageSink, ReceiveOutcome> implements ReceiveCollector {
            @Override
            LeasedMessageSink sink() {
                return (record, entry) -> {
                    offsets.add(entry.offset());
                    return LeasedMessageSink.Result.TAKEN;
                };
            }

            @Override
            public void setPopTime(long popTimeMs) {}

            @Override
            public long bytes() {
                return 0;
            }
        }
        var collector = new Leases();
        service.receive(
                consumer,
                new LeaseRequest(
                        "billing",
                        "orders",
                        0,
                        ALL,
                        false,
                        Ordering.NONE,
                        false,
                        false,
                        1,
                        1_000,
                        30_000,
                        0,
                        LaneMember.BASE,
                        null,
                        null,
                        1),
                collector);
        collector.assertRepeated();
    }

    private abstract class Collector<S, T> implements ResponseCollector<S, T> {
        final List<Long> offsets = new CopyOnWriteArrayList<>();
        private final List<Boolean> onEventLoops = new CopyOnWriteArrayList<>();
        private final Sender.Heard begun = new Sender.Heard();
        private final CompletableFuture<T> result = new CompletableFuture<>();

        abstract S sink();

        void assertRepeated() {
            consumer.await(begun);
            assertThat(result).succeedsWithin(Duration.ofMinutes(1));
            assertThat(onEventLoops).containsExactly(true, false);
            assertThat(offsets).containsExactly(1L);
        }

        @Override
        public S begin(int bytesExpected, boolean onEventLoop) {
            onEventLoops.add(onEventLoop);
            if (onEventLoop) {
                for (int mebibytes = 0; mebibytes < 3; mebibytes++) {
                    shard.send("filler", "x".repeat(1 << 20));
                    shard.work();
                }
            }
            begun.answers++;
            return sink();
        }

        @Override
        public void discard() {
            offsets.clear();
        }

        @Override
        public void onSuccess(T outcome) {
            result.complete(outcome);
        }

        @Override
        public void onRejected(RejectedException rejection) {
            begun.answers++;
            result.completeExceptionally(rejection);
        }

        @Override
        public void onUnknown(String detail) {
            begun.answers++;
            result.completeExceptionally(new AssertionError(detail));
        }
    }
}
