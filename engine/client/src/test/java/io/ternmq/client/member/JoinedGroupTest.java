package io.ternmq.client.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.StartAt;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class JoinedGroupTest {

    private final JoinedGroup group = new JoinedGroup("billing", "me", 0);

    @Test
    void subscriptionsAreMergedUntilTheLastMemberLeaves() {
        JoinedGroup.Joined orders = member("orders");
        JoinedGroup.Joined refunds = member("refunds");
        group.add(orders);
        group.add(refunds);
        assertThat(group.mergedOptions().orElseThrow().topics()).containsOnlyKeys("orders", "refunds");
        assertThat(group.removeLast(orders)).isFalse();
        assertThat(group.mergedOptions().orElseThrow().topics()).containsOnlyKeys("refunds");
        assertThat(group.removeLast(refunds)).isTrue();
        assertThat(group.mergedOptions()).isEmpty();
    }

    @Test
    void aLeavingMemberReportsTheTopicsThatOnlyItConsumedInItsLane() {
        JoinedGroup.Joined leaving = member(Optional.of("blue"), "orders", "refunds");
        group.add(leaving);
        group.add(member("orders", "refunds"));
        group.add(member(Optional.of("green"), "orders"));
        group.add(member(Optional.of("blue"), "refunds"));
        assertThat(group.removeLast(leaving)).isFalse();
        assertThat(group.lastInLane(leaving)).containsExactly("orders");
    }

    @Test
    void memberWithoutALaneClosesNoLane() {
        JoinedGroup.Joined leaving = member("orders");
        group.add(leaving);
        group.add(member("refunds"));
        assertThat(group.removeLast(leaving)).isFalse();
        assertThat(group.lastInLane(leaving)).isEmpty();
    }

    @Test
    void memberWithADifferentFilterOnTheSameTopicIsRejected() {
        group.add(member(Optional.empty(), Map.of("orders", Filter.tags("a", "b"))));
        group.add(member(Optional.empty(), Map.of("orders", Filter.tags("b", "a"))));
        group.add(member(Optional.of("blue"), Map.of("orders", Filter.tags("c"))));
        JoinedGroup.Joined other = member(Optional.empty(), Map.of("orders", Filter.tags("c")));
        assertThatThrownBy(() -> group.add(other))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("filter of topic 'orders' in group 'billing': c (expected: a || b");
    }

    private static JoinedGroup.Joined member(String... topics) {
        return member(Optional.empty(), topics);
    }

    private static JoinedGroup.Joined member(Optional<String> lane, String... topics) {
        return member(lane, Arrays.stream(topics).collect(Collectors.toMap(topic -> topic, topic -> Filter.all())));
    }

    private static JoinedGroup.Joined member(Optional<String> lane, Map<String, Filter> topics) {
        MemberOptions terms =
                new MemberOptions("billing", MemberOptions.Mode.LEASED, topics, Ordering.NONE, lane, StartAt.EARLIEST);
        return new JoinedGroup.Joined(terms, () -> {});
    }
}
