package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.LeaseLostException;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.consume.DetachedLeases;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The processes of one group have different filters. */
class FiltersTest {

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void aLeaseFromAnotherFiltersPartitionOutlivesThatOwner(DatabaseKind kind) {
        JdbcEngine engine = engine(kind);
        try (TernMQ two = EngineMQ.of(engine, OpenOptions.NONE)) {
            two.admin().putTopic("orders", 1);
            Message refund = Message.to("orders").tag("refunded");
            GroupMember member;
            LeasedMessage first;
            try (TernMQ one = EngineMQ.of(engine(kind), OpenOptions.NONE)) {
                consume(one, Filter.tags("paid"));
                var options = new MemberOptions(
                        "billing",
                        MemberOptions.Mode.LEASED,
                        Map.of("orders", Filter.tags("refunded")),
                        Ordering.ALL,
                        Optional.empty(),
                        StartAt.EARLIEST);
                member = engine.join(options, () -> {}).join();
                two.send(List.of(refund.orderingGroup("a"), refund.orderingGroup("a")));
                first = lease(member);
            }
            two.send(refund.orderingGroup("b"));
            assertThat(lease(member).message().offset()).isEqualTo(2);

            DetachedLeases leases = engine.detachedLeases();
            DetachedLeases.Id taken = leases.detach(first);
            DetachedLeases.Id extended =
                    leases.extend(taken, Duration.ofHours(1)).join();
            leases.ack(taken).join();
            assertThatThrownBy(leases.extend(extended, Duration.ofHours(1))::join)
                    .hasCauseInstanceOf(LeaseLostException.class);
            assertThat(lease(member).message().offset()).isEqualTo(1);
        }
    }

    private static LeasedMessage lease(GroupMember member) {
        var request = new GroupMember.LeaseRequest("orders", 1, Duration.ofMinutes(10), Delivered.TIMEOUT);
        return await().atMost(Delivered.TIMEOUT)
                .until(() -> member.receive(request).join(), leases -> !leases.isEmpty())
                .get(0);
    }

    private static JdbcEngine engine(DatabaseKind kind) {
        return JdbcProvider.engine(
                Address.parse(DatabaseServer.shared(kind).url()),
                OpenOptions.NONE,
                JdbcSettings.of(Map.of("prefix", "filterl_", "beat", "1s")));
    }

    private static Subscription consume(TernMQ mq, Filter filter) {
        return mq.consumer("billing").on("orders", filter, order -> {}).start();
    }
}
