package io.ternmq.protocol.permit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.protocol.permit.LendingSimulation.Shard;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class LendingTest {
    private static final int BACKLOG = 1_000_000;

    static LongStream seeds() {
        return Seeds.range(24);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsTheLimitsThroughFaultsAndThenDeliversEverything(long seed) {
        PermitLimit limit = List.of(
                        PermitLimit.of(1, 0), PermitLimit.of(4, 0), PermitLimit.of(0, 10), PermitLimit.of(2, 8))
                .get((int) (seed % 4));
        var simulation = new LendingSimulation(seed, limit, seed % 3 == 0);
        Random random = simulation.random;
        simulation.addShard(4);
        simulation.addShard(2);
        simulation.handlerMsMax = 1 + random.nextInt(300);
        simulation.faultRate = random.nextDouble() * 0.2;
        int sent = 0;
        for (int step = 0; step < 100; step++) {
            Shard shard = simulation.shards.get(random.nextInt(simulation.shards.size()));
            int count = random.nextInt(12);
            shard.add("key-" + random.nextInt(3), count);
            sent += count;
            switch (random.nextInt(40)) {
                case 0, 1 -> shard.failOver();
                case 2, 3 -> simulation.replaceLedger();
                case 4 -> simulation.addShard(3);
                default -> simulation.run(random.nextInt(400));
            }
        }
        simulation.faultRate = 0;
        simulation.handlerMsMax = 10;
        simulation.run(45_000);

        assertThat(delivered(simulation)).isEqualTo(sent);
        assertThat(simulation.shards).allMatch(shard -> shard.holder.delayMs(simulation.nowMs) == Long.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({"1,0,20,4500", "1,0,3000,30", "2,0,3000,60", "4,0,20,20000", "0,1,20,54", "1,1,20,50", "0,100,20,5900"})
    void threeBacklogsShareTheLimitAndUseMostOfIt(int concurrency, double rate, int handlerMsMax, int totalMin) {
        var simulation = new LendingSimulation(1, PermitLimit.of(concurrency, rate), false);
        simulation.handlerMsMax = handlerMsMax;
        for (int i = 0; i < 3; i++) {
            simulation.addShard(8).add("a", BACKLOG);
        }
        simulation.run(60_000);

        assertThat(delivered(simulation)).isGreaterThan(totalMin);
        assertThat(simulation.shards).extracting(Shard::deliveredCount).allMatch(count -> count > totalMin / 4);
    }

    @Test
    void permitsGoToTheHolderWhoseConsumersUseThem() {
        var simulation = new LendingSimulation(1, PermitLimit.of(12, 0), false);
        simulation.addShard(0).add("a", BACKLOG);
        simulation.addShard(1).add("a", BACKLOG);
        Shard strong = simulation.addShard(20).add("a", BACKLOG);
        simulation.run(10_000);

        assertThat(strong.deliveredCount()).isGreaterThan(8_500); // a permit is good for 950
    }

    @Test
    void aLoneBusyHolderKeepsItsPermitsBetweenMessages() {
        var simulation = new LendingSimulation(1, PermitLimit.of(4, 1_000), false);
        simulation.handlerMsMax = 1;
        Shard shard = simulation.addShard(4);
        for (int i = 0; i < 2_000; i++) {
            shard.add("a", 1);
            simulation.run(3);
        }

        assertThat(shard.deliveredCount()).isEqualTo(2_000);
        assertThat(simulation.exchangeCount).isLessThan(80);
    }

    @Test
    void manyKeysTakeTurnsInBoundedReports() {
        var simulation = new LendingSimulation(1, PermitLimit.of(1, 0), false);
        int keyCount = Integer.getInteger("ternmq.keys", 20_000);
        Shard shard = simulation.addShard(100);
        for (int i = 0; i < keyCount; i++) {
            shard.add("key-" + i, BACKLOG);
        }
        simulation.run(keyCount / 5);

        assertThat(shard.delivered.size()).isEqualTo(keyCount);
        assertThat(simulation.reportedMax).isLessThanOrEqualTo(PermitHolder.ASKING_MAX + 100);
        assertThat(simulation.exchangeCount).isLessThan(keyCount / 200);
    }

    @Test
    void aSilentHolderStallsOnlyItsKeysAndIsNamedUntilItHasASuccessor() {
        var simulation = new LendingSimulation(1, PermitLimit.of(1, 0), false);
        Shard silent = simulation.addShard(1).add("a", BACKLOG);
        Shard other = simulation.addShard(1);
        simulation.run(1_000);
        silent.isCutOff = true;
        other.add("a", 1).add("b", 1);
        simulation.run(15_000);

        assertThat(other.delivered).containsOnlyKeys("b");
        assertThat(other.holder.stall(simulation.nowMs)).contains("shard 0 holds permits, and has stopped reporting");

        silent.isCutOff = false;
        silent.failOver();
        simulation.run(1_000);

        assertThat(other.delivered).containsOnlyKeys("a", "b");
        assertThat(other.holder.stall(simulation.nowMs)).isEmpty();
    }

    private static int delivered(LendingSimulation simulation) {
        return simulation.shards.stream().mapToInt(Shard::deliveredCount).sum();
    }

    @Test
    void aTokenThatWasReportedAsSpentCanBeRefunded() {
        var ledger = new PermitLedger(0);
        var holder = new PermitHolder(key -> {}, () -> {});
        long nowMs = 1_000_000;
        Runnable exchange = () -> {
            PermitReport report = holder.report(nowMs).orElseThrow();
            assertThat(holder.onGrant(report, ledger.exchange("one", report, nowMs), nowMs))
                    .isTrue();
        };
        holder.onReceive(nowMs);
        holder.update("key", PermitLimit.of(0, 0.01), 0, 2);
        exchange.run();
        holder.onDelivered("key");
        exchange.run();
        assertThat(holder.allows("key")).isFalse();

        holder.refund("key");
        exchange.run();

        assertThat(holder.allows("key")).isTrue();
    }
}
