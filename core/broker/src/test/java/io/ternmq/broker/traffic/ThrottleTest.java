package io.ternmq.broker.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.limit.Throttle;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.GroupRates;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.agrona.concurrent.CachedEpochClock;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final long START_MS = 1_700_000_000_000L;

    private final CachedEpochClock clock = new CachedEpochClock();
    private final GroupThrottles groups = new GroupThrottles(clock);
    private final ClientThrottles client = new ClientThrottles(Rate.UNLIMITED, START_MS);

    ThrottleTest() {
        clock.update(START_MS);
    }

    @Test
    void allowsAOneSecondBurstThenHoldsTheRate() {
        Throttle throttle = new Throttle(new Rate(10, 0), START_MS);
        assertThat(throttle.messages(START_MS)).isEqualTo(10);
        assertThat(throttle.bytes(START_MS)).isEqualTo(Long.MAX_VALUE);
        throttle.charge(10, 1_000, START_MS);
        assertThat(throttle.delayMs(START_MS)).isEqualTo(100);
        assertThat(throttle.messages(START_MS + 99)).isZero();
        assertThat(throttle.messages(START_MS + 100)).isEqualTo(1);
        assertThat(throttle.messages(START_MS + 60_000)).isEqualTo(10);
    }

    @Test
    void overdraftIsRepaidBeforeFurtherTraffic() {
        Throttle throttle = new Throttle(new Rate(0, 1_000), START_MS);
        throttle.charge(1, 4_001, START_MS);
        assertThat(throttle.waitMs(START_MS)).isEqualTo(3_002);
        assertThat(throttle.waitMs(START_MS + 3_002)).isZero();
    }

    @Test
    void waitersAreServedInTurn() {
        Throttle throttle = new Throttle(new Rate(10, 0), START_MS);
        throttle.charge(10, 0, START_MS);
        assertThat(throttle.delayMs(START_MS)).isEqualTo(100);
        assertThat(throttle.delayMs(START_MS)).isEqualTo(200);
        for (int i = 0; i < 100; i++) {
            assertThat(throttle.delayMs(START_MS)).isBetween(200L, Throttle.TURN_MS_MAX);
        }
    }

    @Test
    void aClockThatGoesBackFillsNothingTwice() {
        Throttle throttle = new Throttle(new Rate(10, 0), START_MS);
        throttle.charge(10, 0, START_MS);
        assertThat(throttle.messages(START_MS - 60_000)).isZero();
        assertThat(throttle.messages(START_MS + 100)).isEqualTo(1);
    }

    @Property(tries = 200, seed = "1")
    void neverMoreThanTheRateAndASecondsWorth(
            @ForAll @IntRange(min = 20, max = 5_000) int rate, @ForAll @IntRange(min = 1, max = 100) int stepMs) {
        Throttle throttle = new Throttle(new Rate(rate, 0), START_MS);
        long taken = 0;
        for (long ms = 0; ms <= 20_000; ms += stepMs) {
            while (throttle.delayMs(START_MS + ms) == 0) {
                long batch = Math.min(32, throttle.messages(START_MS + ms));
                throttle.charge(batch, 0, START_MS + ms);
                taken += batch;
            }
            assertThat(taken).isLessThanOrEqualTo(rate + rate * ms / 1_000 + 1);
        }
        assertThat(taken).isGreaterThanOrEqualTo(rate * 19L * 9 / 10);
    }

    @Test
    void aGroupsLimitIsSharedAndAClientsIsItsOwn() {
        GroupConfig group = group(Map.of(GroupRates.MESSAGES, "10", GroupRates.CLIENT_MESSAGES, "4"));
        ClientThrottles other = new ClientThrottles(Rate.UNLIMITED, START_MS);
        ConsumeLimiter first = groups.limiter(group, client);
        ConsumeLimiter second = groups.limiter(group, other);
        assertThat(first.messagesMax(32, START_MS)).isEqualTo(4);
        first.charge(4, 400, START_MS);
        assertThat(groups.limiter(group, client).delayMs(START_MS, new Limits(() -> START_MS), "group"))
                .isPositive();
        assertThat(second.messagesMax(32, START_MS)).isEqualTo(4);
        second.charge(4, 400, START_MS);
        ConsumeLimiter third = groups.limiter(group, new ClientThrottles(Rate.UNLIMITED, START_MS));
        assertThat(third.messagesMax(32, START_MS)).isEqualTo(2);
    }

    @Test
    void otherSettingsMakeAnotherThrottle() {
        ConsumeLimiter limited = groups.limiter(group(Map.of(GroupRates.MESSAGES, "1")), client);
        limited.charge(100, 0, START_MS);
        assertThat(limited.delayMs(START_MS, new Limits(() -> START_MS), "group"))
                .isPositive();
        assertThat(groups.limiter(group(Map.of(GroupRates.MESSAGES, "5")), client)
                        .delayMs(START_MS, new Limits(() -> START_MS), "group"))
                .isZero();
        assertThat(groups.limiter(group(Map.of("team", "billing")), client).isUnlimited())
                .isTrue();
        assertThat(groups.limiter(group(Map.of()), client).isUnlimited()).isTrue();
    }

    @Test
    void theThrottlesAreBounded() {
        for (int i = 0; i < GroupThrottles.COUNT_MAX + 10; i++) {
            groups.limiter(group("g" + i, Map.of(GroupRates.MESSAGES, "1")), client);
        }
        assertThat(groups.count()).isLessThanOrEqualTo(GroupThrottles.COUNT_MAX);
    }

    @Test
    void aNonNumericLimitIsNamed() {
        for (String wrong : new String[] {"0", "-1", "fast", ""}) {
            assertThatThrownBy(() -> GroupRates.of(group(Map.of(GroupRates.BYTES, wrong))))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(GroupRates.BYTES + ": '" + wrong + "'");
        }
        assertThatThrownBy(() -> new Rate(-1, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    private static GroupConfig group(Map<String, String> attributes) {
        return group("billing", attributes);
    }

    private static GroupConfig group(String name, Map<String, String> attributes) {
        return new GroupConfig(name, true, true, false, 1, 16, true, attributes, RetryPolicy.CLASSIC);
    }
}
