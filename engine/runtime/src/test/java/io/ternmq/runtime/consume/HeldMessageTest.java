package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.BusyException;
import io.ternmq.Partition;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.StandInEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeldMessageTest {

    private static final Instant LATER = Instant.EPOCH.plusSeconds(60);

    private final StandInEngine engine = new StandInEngine();
    private final Queue<CompletableFuture<Void>> answers = new ArrayDeque<>(List.of(
            CompletableFuture.failedFuture(new BusyException("full")), CompletableFuture.completedFuture(null)));
    private final List<Object> buried = new ArrayList<>();
    private final StandInMember member = new StandInMember() {
        @Override
        public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
            return CompletableFuture.completedFuture(
                    new LeasedMessage(lease.message(), lease.deadline(), lease.handle() + "+"));
        }

        @Override
        public CompletableFuture<Void> deadLetter(LeasedMessage lease) {
            buried.add(lease.handle());
            return answers.remove();
        }
    };

    @Test
    void aDeadLetterThatCouldNotBeMovedIsMovedByWhatItsLeaseIsKnownByThen() {
        StoredMessage.SenderHeaders none =
                new StoredMessage.SenderHeaders(List.of(), Optional.empty(), Optional.empty(), Optional.empty(), 0);
        StoredMessage message = new StoredMessage(
                new Partition("orders", "a", 0),
                0,
                "m",
                new byte[0],
                none,
                Map.of(),
                1,
                Instant.EPOCH,
                Instant.EPOCH,
                "");
        HeldBatch batch = new HeldBatch(engine, member, List.of(new LeasedMessage(message, LATER, "lease")));
        batch.messages().get(0).deadLetter("why");
        engine.scheduled.remove().run();
        assertThat(buried).containsExactly("lease+", "lease++");
        assertThat(engine.scheduled).isEmpty();
    }
}
