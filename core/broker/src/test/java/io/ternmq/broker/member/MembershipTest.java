package io.ternmq.broker.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TurnedClock;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MembershipTest {
    private final TurnedClock clock = new TurnedClock(0);
    private final Membership membership = new Membership(clock);

    @Test
    void everyMemberIsNotifiedOfAJoin() {
        Fake first = new Fake("a");
        Fake second = new Fake("b");

        assertThat(join(first, "billing", "orders").changed()).isTrue();
        assertThat(join(second, "billing", "orders").changed()).isTrue();

        assertThat(first.told).containsExactly("billing", "billing");
        assertThat(second.told).containsExactly("billing");
    }

    @Test
    void unchangedHeartbeatSendsNoNotification() {
        Fake first = new Fake("a");
        join(first, "billing", "orders");

        assertThat(join(first, "billing", "orders").changed()).isFalse();
        assertThat(first.told).hasSize(1);
    }

    @Test
    void aTopicThatComesOrGoesIsAChange() {
        Fake first = new Fake("a");
        join(first, "billing", "orders");

        assertThat(join(first, "billing", "orders", "refunds").changed()).isTrue();
        assertThat(membership.subscription("billing", "refunds")).isNotNull();
        assertThat(join(first, "billing", "orders").changed()).isTrue();
        assertThat(membership.subscription("billing", "refunds")).isNull();
    }

    @Test
    void aNewerExpressionReplacesAnOlderOneAndNotTheOtherWayRound() {
        Fake first = new Fake("a");
        join(first, 5, "red");
        join(first, 7, "blue");
        join(first, 6, "green");

        assertThat(membership.subscription("billing", "orders").expression()).isEqualTo("blue");
    }

    @Test
    void subscriptionUpdateBetweenHeartbeatsAppliesOnlyIfNewer() {
        Fake first = new Fake("a");
        join(first, 5, "red");

        membership.renewSubscriptions(
                "billing",
                List.of(
                        TopicSubscription.parse("orders", "TAG", "blue", 6),
                        TopicSubscription.parse("refunds", "TAG", "red", 6)));
        membership.renewSubscriptions("billing", List.of(TopicSubscription.parse("orders", "TAG", "green", 5)));
        membership.renewSubscriptions("nobody", List.of(TopicSubscription.parse("orders", "TAG", "green", 7)));

        assertThat(membership.subscription("billing", "orders").expression()).isEqualTo("blue");
        assertThat(membership.subscription("billing", "refunds")).isNull();
    }

    @Test
    void remainingMembersAreNotifiedWhenOneLeaves() {
        Fake first = new Fake("a");
        Fake second = new Fake("b");
        join(first, "billing", "orders");
        join(second, "billing", "orders");

        membership.leaveConsumers(second, "billing");

        assertThat(first.told).hasSize(3);
        assertThat(membership.consumers("billing").members())
                .extracting(Member::clientId)
                .containsExactly("a");
    }

    @Test
    void lostConnectionRemovesItsClientsFromAllGroups() {
        Fake first = new Fake("a");
        join(first, "billing", "orders");
        join(first, "audit", "orders");
        membership.joinProducers(first.member(), "shop");

        membership.connectionLost(first);

        assertThat(membership.isOnline("billing")).isFalse();
        assertThat(membership.consumerGroups()).isEmpty();
        assertThat(membership.producers("shop")).isEmpty();
    }

    @Test
    void aMemberThatIsSilentTooLongIsRemovedAndItsConnectionClosed() {
        Fake silent = new Fake("a");
        Fake alive = new Fake("b");
        join(silent, "billing", "orders");
        clock.advance(Membership.HEARTBEAT_TIMEOUT_MS);
        join(alive, "billing", "orders");
        assertThat(membership.removeExpired()).isZero();
        clock.advance(1);

        assertThat(membership.removeExpired()).isEqualTo(1);
        assertThat(silent.closed).isTrue();
        assertThat(alive.closed).isFalse();
        assertThat(membership.consumers("billing").members()).hasSize(1);
    }

    @Test
    void anAbridgedHeartbeatKeepsTheSubscriptions() {
        Fake first = new Fake("a");
        join(first, "billing", "orders");

        JoinResult result = membership.joinConsumers(first.member(), abridged(0));

        assertThat(result.wantsSubscriptions()).isFalse();
        assertThat(membership.subscription("billing", "orders")).isNotNull();
    }

    @Test
    void anAbridgedHeartbeatOfAnUnknownMemberIsAskedForMore() {
        assertThat(membership
                        .joinConsumers(new Fake("a").member(), abridged(42))
                        .wantsSubscriptions())
                .isTrue();
    }

    @Test
    void anotherFingerprintIsAskedForMore() {
        Fake first = new Fake("a");
        join(first, "billing", "orders");
        membership.joinConsumers(first.member(), abridged(42));

        assertThat(membership.joinConsumers(first.member(), abridged(43)).wantsSubscriptions())
                .isTrue();
    }

    @Test
    void aGroupWithNotificationsDisabledIsNotNotified() {
        Fake first = new Fake("a");
        ConsumerJoin join = new ConsumerJoin("quiet", ConsumerKind.DEFAULT, List.of(), false, 0, false);

        assertThat(membership.joinConsumers(first.member(), join).changed()).isTrue();
        assertThat(first.told).isEmpty();
    }

    @Test
    void producersAreFoundByTheirGroup() {
        Fake first = new Fake("a");
        membership.joinProducers(first.member(), "shop");

        assertThat(membership.producers("shop")).containsExactly(first.member());
        assertThat(membership.producerGroups()).containsOnlyKeys("shop");
        membership.leaveProducers(first, "shop");
        assertThat(membership.producerGroups()).isEmpty();
    }

    @Test
    void aMemberIsFoundByItsClientId() {
        Fake first = new Fake("a");
        join(first, "billing", "orders");

        assertThat(membership.consumer("billing", "a")).isEqualTo(first.member());
        assertThat(membership.consumer("billing", "b")).isNull();
        assertThat(membership.consumer("audit", "a")).isNull();
    }

    @Test
    void groupsPerConnectionAreLimitedAndLeavingFreesCapacity() {
        Fake client = new Fake("a");
        join(client, "g1", "orders");
        for (int i = 1; i < Membership.GROUPS_PER_CONNECTION_MAX; i++) {
            membership.joinProducers(client.member(), "g" + i);
        }

        assertThat(mayJoin(client, List.of("g1"), List.of("g1", "g2"))).isTrue();
        assertThat(mayJoin(client, List.of("g2"), List.of())).isFalse();
        assertThat(mayJoin(client, List.of(), List.of("new"))).isFalse();
        assertThat(mayJoin(new Fake("b"), List.of("g2"), List.of("new"))).isTrue();

        membership.leaveProducers(client, "g2");
        membership.leaveProducers(client, "g2");
        assertThat(mayJoin(client, List.of(), List.of("new", "new"))).isTrue();
        assertThat(mayJoin(client, List.of("new"), List.of("new"))).isFalse();

        membership.leaveConsumers(client, "g1");
        assertThat(mayJoin(client, List.of("new"), List.of("new"))).isTrue();
    }

    private boolean mayJoin(Fake client, List<String> consumerGroups, List<String> producerGroups) {
        Map<String, List<TopicSubscription>> consumers =
                consumerGroups.stream().collect(Collectors.toMap(group -> group, group -> List.of()));
        return membership.checkJoinLimits(Owner.SERVER, client, client.clientId, consumers, producerGroups) == null;
    }

    @Test
    void subscriptionMemoryIsLimitedPerConnectionAndInTotal() {
        TopicSubscription large = TopicSubscription.parse("orders", TopicSubscription.TYPE_TAG, "t".repeat(4_000), 1);
        Membership small = new Membership(clock, QueueLocks.EXPIRY_MS, new MemberMemory(20_000, 50_000));

        for (int i = 0; i < 4; i++) {
            Fake client = new Fake("c" + i);
            assertThat(small.checkJoinLimits(
                            Owner.SERVER, client, client.clientId, Map.of("g" + i, List.of(large)), List.of()))
                    .isNull();
            assertThat(small.checkJoinLimits(
                            Owner.SERVER,
                            client,
                            client.clientId,
                            Map.of("g", List.of(large, large, large)),
                            List.of()))
                    .contains("for one connection (expected: at most 20000)");
            small.joinConsumers(
                    client.member(), new ConsumerJoin("g" + i, ConsumerKind.DEFAULT, List.of(large), false, 0, true));
        }
        Fake late = new Fake("late");
        assertThat(small.checkJoinLimits(Owner.SERVER, late, "late", Map.of("g", List.of(large, large)), List.of()))
                .contains("of all clients (expected: at most 50000");
    }

    @Test
    void lostConnectionReleasesItsMemory() {
        for (int round = 0; round < 3; round++) {
            Fake client = new Fake("a" + round);
            Fake other = new Fake("b");
            join(client, "billing", "orders", "refunds");
            join(other, "billing", "orders");
            join(client, "billing", "orders", "refunds", "returns");
            membership.joinProducers(client.member(), "shop");
            membership.joinProducers(new Member("renamed", "JAVA", 513, client, Principal.OWNER), "shop");
            assertThat(membership.heldBytes()).isPositive();

            membership.connectionLost(client);
            membership.connectionLost(other);

            assertThat(membership.heldBytes()).isZero();
        }
    }

    /** Each walked all groups under the lock that every heartbeat takes: 5,000 lost at once stalled a server for six seconds. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLostConnectionTakesTimeByItsOwnGroups() {
        List<Fake> clients = new ArrayList<>();
        for (int i = 0; i < 50_000; i++) {
            Fake client = new Fake("c" + i);
            clients.add(client);
            join(client, "g" + i, "orders");
            membership.joinProducers(client.member(), "p" + i);
        }

        clients.forEach(membership::connectionLost);

        assertThat(membership.consumerGroups()).isEmpty();
        assertThat(membership.producerGroups()).isEmpty();
    }

    private JoinResult join(Fake client, String group, String... topics) {
        List<TopicSubscription> subscriptions = new ArrayList<>();
        for (String topic : topics) {
            subscriptions.add(TopicSubscription.parse(topic, TopicSubscription.TYPE_TAG, "*", 1));
        }
        return membership.joinConsumers(
                client.member(), new ConsumerJoin(group, ConsumerKind.DEFAULT, subscriptions, false, 0, true));
    }

    private void join(Fake client, long version, String expression) {
        TopicSubscription topicSubscription =
                TopicSubscription.parse("orders", TopicSubscription.TYPE_TAG, expression, version);
        membership.joinConsumers(
                client.member(),
                new ConsumerJoin("billing", ConsumerKind.DEFAULT, List.of(topicSubscription), false, 0, true));
    }

    private static ConsumerJoin abridged(int fingerprint) {
        return new ConsumerJoin("billing", ConsumerKind.DEFAULT, List.of(), true, fingerprint, true);
    }

    private static final class Fake implements Connection {
        private final String clientId;
        private final List<String> told = new ArrayList<>();
        private boolean closed;

        Fake(String clientId) {
            this.clientId = clientId;
        }

        Member member() {
            return new Member(clientId, "JAVA", 513, this, Principal.OWNER);
        }

        @Override
        public String remoteAddress() {
            return clientId + ":1";
        }

        @Override
        public boolean isOpen() {
            return !closed;
        }

        @Override
        public void membersChanged(String group) {
            told.add(group);
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
