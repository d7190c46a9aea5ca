package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.DuplexConnection;
import io.ternmq.protocol.member.Member;
import io.ternmq.shard.claim.StandInConnection;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.transaction.HalfRule;
import io.ternmq.shard.transaction.TransactionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProducerQuestionsTest {
    private static final int BODY_BYTES = 3 * 1024 * 1024;

    /** A producer that reports its address whenever it is checked. */
    private static final class Producer extends StandInConnection implements DuplexConnection {
        private final String address;
        private final Consumer<String> onCheck;

        Producer(String address, Consumer<String> onCheck) {
            this.address = address;
            this.onCheck = onCheck;
        }

        @Override
        public String remoteAddress() {
            return address;
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void sendCheck(long position, long offset, byte[] message, Runnable onWritten) {
            onCheck.accept(address);
            onWritten.run();
        }

        @Override
        public void describe(String group, Member member, boolean withThreads, Consumer<ConsumerReport> callback) {
            throw new AssertionError("not a consumer");
        }

        @Override
        public void consume(String group, Member member, byte[] record, Consumer<ConsumerTrial> callback) {
            throw new AssertionError("not a consumer");
        }
    }

    private static final long INTERVAL_MS = TransactionSettings.DEFAULT.checkIntervalMs();

    @Test
    @SuppressWarnings("try") // the broker sends the checks while it is open
    void checkGoesToTheOriginalProducerUntilItDisconnects(@TempDir Path folder) {
        TurnedClock clock = new TurnedClock(0);
        Membership membership = new Membership(clock);
        ShardFixture shard = new ShardFixture(() -> DiskDirectory.open(folder), LogSettings.defaults());
        shard.topic("orders", 1);
        Map<String, String> properties = new HashMap<>();
        HalfRule.preparedBy(properties, "preparer");
        shard.prepare("orders", 0, "paid", properties);
        List<String> asked = new CopyOnWriteArrayList<>();
        try (Broker unusedBroker = new Broker(shard.shard(), membership, new CommittedReplies(), clock)) {

            for (int i = 0; i < 7; i++) {
                membership.joinProducers(
                        new Member("other" + i, "JAVA", 0, new Producer("other", asked::add), Principal.OWNER),
                        "producers");
            }
            Connection preparer = new Producer("by another connection", asked::add);
            membership.joinProducers(new Member("preparer", "JAVA", 0, preparer, Principal.OWNER), "producers");

            shard.advance(TransactionSettings.DEFAULT.timeoutMs());
            for (int i = 1; i <= 3; i++) {
                int count = i;
                await().atMost(Duration.ofSeconds(25)).until(() -> asked.size() == count);
                shard.advance(INTERVAL_MS);
            }
            await().atMost(Duration.ofSeconds(25)).until(() -> asked.size() == 4);
            assertThat(asked).containsOnly("by another connection");

            membership.connectionLost(preparer);
            await().atMost(Duration.ofSeconds(25))
                    .pollInSameThread()
                    .until(
                            () -> { // away at one question, as after a broken connection, and at the next
                                shard.advance(INTERVAL_MS);
                                return asked.size() > 4;
                            });
            assertThat(asked).endsWith("other");
        }
        shard.close();
    }

    @Test
    void questionsThatCouldNotBeAskedTakeNoRoomFromOthers(@TempDir Path folder) {
        TurnedClock clock = new TurnedClock(0);
        Membership membership = new Membership(clock);
        AtomicInteger asked = new AtomicInteger();
        Connection failing = new Producer(ShardFixture.HOST.toString(), address -> {
            asked.incrementAndGet();
            throw new IllegalStateException("cannot ask");
        });
        membership.joinProducers(new Member("p1", "JAVA", 0, failing, Principal.OWNER), "producers");
        ShardFixture shard = new ShardFixture(() -> DiskDirectory.open(folder), LogSettings.defaults());
        shard.topic("orders", 1);
        var _ = shard.prepare("orders", "x".repeat(BODY_BYTES));
        shard.advance(TransactionSettings.DEFAULT.timeoutMs() + TransactionSettings.DEFAULT.checkIntervalMs());
        HalfMessage half = shard.questions.get(0);

        try (Broker broker = new Broker(shard.shard(), membership, new CommittedReplies(), clock)) {

            for (int i = 0; i < 5; i++) {
                broker.transactionChecks().send(half);
            }

            await().atMost(Duration.ofSeconds(25)).until(() -> asked.get() == 5);
        }
        shard.close();
    }

    @Test
    @SuppressWarnings("try") // the broker sends the checks while it is open
    void aCheckThatFoundNoProducerIsSentWhenTheProducerReturns(@TempDir Path folder) {
        TurnedClock clock = new TurnedClock(0);
        Membership membership = new Membership(clock);
        ShardFixture shard = new ShardFixture(() -> DiskDirectory.open(folder), LogSettings.defaults());
        shard.topic("orders", 1);
        Map<String, String> properties = new HashMap<>();
        HalfRule.preparedBy(properties, "preparer");
        shard.prepare("orders", 0, "paid", properties);
        List<String> asked = new CopyOnWriteArrayList<>();
        try (Broker unusedBroker = new Broker(shard.shard(), membership, new CommittedReplies(), clock)) {
            shard.advance(TransactionSettings.DEFAULT.timeoutMs());

            membership.joinProducers(
                    new Member("preparer", "JAVA", 0, new Producer("back", asked::add), Principal.OWNER), "producers");
            await().atMost(Duration.ofSeconds(25)).until(() -> asked.contains("back"));
        }
        shard.close();
    }
}
