package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Filter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TopicShareTest {

    private static final Filter PAID = Filter.tags("paid");
    private static final Filter REFUNDED = Filter.tags("refunded");

    private final Map<String, Map<String, Filter>> group = new TreeMap<>();

    @Test
    void onlyTheSubscribersOfATopicDivideIt() {
        group.put("old", Map.of("payments", Filter.all()));
        group.put("new", Map.of("payments", Filter.all(), "orders", Filter.all()));

        assertThat(share("new").members()).containsExactly("new");
        assertThat(share("new").skips()).isFalse();
    }

    @Test
    void theWidestFilterGetsAllPartitions() {
        group.put("old", Map.of("orders", PAID));
        TopicShare before = share("old");
        group.put("new", Map.of("orders", Filter.tags("paid", "refunded")));
        group.put("reordered", Map.of("orders", Filter.tags("refunded", "paid")));

        assertThat(share("old").members()).isEmpty();
        assertThat(share("new").members()).containsExactly("new", "reordered");
        assertThat(share("new").isContested()).isFalse();
        assertThat(before.covers(share("old"))).isFalse();
    }

    @Test
    void filtersOfWhichNoneCoversTheOtherEachReadAllPartitions() {
        group.put("old", Map.of("orders", PAID));
        group.put("new", Map.of("orders", REFUNDED));

        assertThat(share("old").members()).containsExactly("old");
        assertThat(share("new").members()).containsExactly("new");
        assertThat(share("old").isContested()).isTrue();
        assertThat(share("old").dividesLike(share("new"))).isTrue();
    }

    /** RocketMQ reports no filters. */
    @Test
    void aMemberWithUnknownFiltersCountsAsAlike() {
        var member = new StandInMember() {
            @Override
            public List<String> members() {
                return List.of("one", "two");
            }
        };

        assertThat(TopicShare.of(member, plan(PAID)).members()).containsExactly("one", "two");
    }

    private TopicShare share(String name) {
        var member = new StandInMember() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public List<String> members() {
                return List.copyOf(group.keySet());
            }

            @Override
            public Map<String, Map<String, Filter>> subscriptions() {
                return group;
            }
        };
        return TopicShare.of(member, plan(group.get(name).get("orders")));
    }

    private static TopicPlan plan(Filter filter) {
        return new TopicPlan("orders", filter, 1, messages -> {});
    }
}
