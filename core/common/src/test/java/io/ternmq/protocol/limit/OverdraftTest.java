package io.ternmq.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OverdraftTest {
    private final MemoryBudget budget = new MemoryBudget(1_000_000);
    private final Overdraft overdraft = new Overdraft();

    @Test
    void aFullTableAdmitsOnlySmallOwners() {
        assertThat(overdraft.admits(budget, 300_000, 0, 3_000, 100)).isTrue();
        assertThat(overdraft.admits(budget, 300_000, 0, 4_000, 100)).isFalse();
    }

    @Test
    void countlessSmallOwnersShareOneOverdraft() {
        long tableBytes = 300_000;
        while (overdraft.admits(budget, tableBytes, 0, 0, 100)) {
            tableBytes += 100;
        }

        assertThat(tableBytes).isEqualTo(315_000);
    }

    @Test
    void theOverdraftFollowsTheTableWhenItShrinksOrGetsRoom() {
        assertThat(overdraft.availableBytes(budget, 300_000, 0)).isEqualTo(15_000);
        assertThat(overdraft.availableBytes(budget, 200_000, 0)).isEqualTo(15_000);
        assertThat(overdraft.availableBytes(budget, 210_000, 0)).isEqualTo(5_000);
        assertThat(overdraft.availableBytes(budget, 210_000, 1_000)).isEqualTo(16_000);
    }

    @Test
    void shardsDivideTheOverdraft() {
        try (MemoryAccount first = budget.open(() -> 0);
                MemoryAccount second = budget.open(() -> 0)) {
            assertThat(overdraft.availableBytes(first.budget(), 300_000, 0)).isEqualTo(7_500);
            assertThat(new Overdraft().availableBytes(second.budget(), 0, 0)).isEqualTo(7_500);
        }
    }
}
