package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.TransactionCheckTransport;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.shard.claim.Connection;
import io.ternmq.shard.claim.StandInConnection;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.transaction.HalfRule;
import io.ternmq.shard.transaction.TransactionSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProducerQuestionsTest {
    private static final int BODY_BYTES = 3 * 1024 * 1024;

    /** Fails whenever it is asked. */
    private static final class FailingCourier implements TransactionCheckTransport {
        private final AtomicInteger asked = new AtomicInteger();

        @Override
        public boolean supports(Connection producer) {
            return true;
        }

        @Override
        public boolean isWritable(Connection producer) {
            return true;
        }

        @Override
        public void sendCheck(Connection producer, long position, long offset, byte[] message, Runnable told) {
            asked.incrementAndGet();
            throw new IllegalStateException("cannot ask");
        }
    }

    /** Notes who is asked. */
    private static final class NotingCourier implements TransactionCheckTransport {
        private final List<String> asked = new CopyOnWriteArrayList<>();

        @Override
        public boolean supports(Connection producer) {
            return true;
        }

        @Override
        public boolean isWritable(Connection producer) {
            return true;
        }

        @Override
        public void sendCheck(Connection producer, long position, long offset, byte[] message, Runnable told) {
            asked.add(producer.remoteAddress());
            told.run();
        }
    }

    /** From an address of its own. */
    private static Connection from(String address) {
        return new StandInConnection() {
            @Override
            public String remoteAddress() {
                return address;
            }
        };
    }

    /** Where the fixture's messages come from. */
    private static final Connection PRODUCER = from(ShardFixture.HOST.toString());

    private static final long INTERVAL_MS = TransactionSettings.DEFAULT.checkIntervalMs();

    @Test
    void whoPreparedAMessageIsAskedAndOthersOnlyOnceItHasGone(@TempDir Path folder) {
        TurnedClock clock = new TurnedClock(0);
        Membership membership = new Membership(clock);
        ShardFixture shard = new ShardFixture(() -> DiskDirectory.open(folder), LogSettings.defaults());
        shard.topic("orders", 1);
        Map<String, String> properties = new HashMap<>();
        HalfRule.preparedBy(properties, "preparer");
        shard.prepare("orders", 0, "paid", properties);
        NotingCourier courier = new NotingCourier();
        try (Broker broker = new Broker(shard.shard(), membership, new CommittedReplies(), clock)) {
            broker.transactionChecks().register(courier);
            for (int i = 0; i < 7; i++) {
                membership.joinProducers(
                        new Member("other" + i, "JAVA", 0, from("other"), Principal.OWNER), "producers");
            }
            Connection preparer = from("by another connection");
            membership.joinProducers(new Member("preparer", "JAVA", 0, preparer, Principal.OWNER), "producers");

            shard.advance(TransactionSettings.DEFAULT.timeoutMs());
            for (int i = 1; i <= 3; i++) {
                int count = i;
                await().until(() -> courier.asked.size() == count);
                shard.advance(INTERVAL_MS);
            }
            await().until(() -> courier.asked.size() == 4);
            assertThat(courier.asked).containsOnly("by another connection");

            membership.connectionLost(preparer);
            await().pollInSameThread()
                    .until(
                            () -> { // away at one question, as after a broken connection, and at the next
                                shard.advance(INTERVAL_MS);
                                return courier.asked.size() > 4;
                            });
            assertThat(courier.asked).endsWith("other");
        }
        shard.close();
    }

    @Test
    void questionsThatCouldNotBeAskedTakeNoRoomFromOthers(@TempDir Path folder) {
        TurnedClock clock = new TurnedClock(0);
        Membership membership = new Membership(clock);
        membership.joinProducers(new Member("p1", "JAVA", 0, PRODUCER, Principal.OWNER), "producers");
        ShardFixture shard = new ShardFixture(() -> DiskDirectory.open(folder), LogSettings.defaults());
        shard.topic("orders", 1);
        var unused = shard.prepare("orders", "x".repeat(BODY_BYTES));
        shard.advance(TransactionSettings.DEFAULT.timeoutMs() + TransactionSettings.DEFAULT.checkIntervalMs());
        HalfMessage half = shard.questions.get(0);
        FailingCourier courier = new FailingCourier();
        try (Broker broker = new Broker(shard.shard(), membership, new CommittedReplies(), clock)) {
            broker.transactionChecks().register(courier);

            for (int i = 0; i < 5; i++) {
                broker.transactionChecks().send(half);
            }

            await().until(() -> courier.asked.get() == 5);
        }
        shard.close();
    }
}
