package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class BatchSettlementTest {
    @Test
    void anUnknownOutcomeIsNotReportedAsARejectionThatChangedNothing() {
        List<Settlement.Result> results = new ArrayList<>();
        try (ShardFixture shard = new ShardFixture(new FaultyDisk(7)::root, LogSettings.defaults());
                Broker broker =
                        new Broker(shard.shard(), new Membership(shard.clock), new CommittedReplies(), shard.clock)) {
            Sender consumer = new Sender(shard, true);
            consumer.logFails = true;

            new ConsumeService(broker, new ConsumerRules(broker, new CreationRules(true, true)))
                    .settlements()
                    .settle(
                            consumer,
                            List.of(LeaseHandle.of("billing", "orders", 0, 1, 0)),
                            Settlement.ACKNOWLEDGED,
                            new Sender.Heard().after(results::addAll));
        }

        assertThat(results)
                .extracting(result -> Objects.requireNonNull(result.rejection()).errorCode())
                .containsExactly(ErrorCode.OUTCOME_UNKNOWN);
    }
}
