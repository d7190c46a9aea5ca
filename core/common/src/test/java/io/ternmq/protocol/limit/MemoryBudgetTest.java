package io.ternmq.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MemoryBudgetTest {
    private static final long SIZE_BYTES = 100_000;

    private final MemoryBudget budget = new MemoryBudget(SIZE_BYTES);
    private final MemoryAccount account = budget.open(() -> 0);

    @Test
    void theCachesOfAllShardsShareWhatIsUnused() {
        assertThat(budget.cacheBytes()).isEqualTo(5_000);
        try (MemoryAccount second = budget.open(() -> 0)) {
            assertThat(budget.cacheBytes()).isEqualTo(2_500);
            second.charge(MemoryUse.METADATA, 94_000);
            assertThat(budget.cacheBytes()).isEqualTo(500);
            second.charge(MemoryUse.REQUESTS, 10_000);
            assertThat(budget.cacheBytes()).isZero();
        }
        assertThat(new MemoryBudget(1L << 40).cacheBytes()).isEqualTo(32 << 20);
    }

    @ParameterizedTest
    @EnumSource(value = MemoryUse.class, names = "BORROWED", mode = EnumSource.Mode.EXCLUDE)
    void oneUseCannotTakeWhatIsReservedForTheOthers(MemoryUse greedy) {
        assertThat(account.tryCharge(greedy, Owner.SERVER, account.availableBytes(greedy)))
                .isTrue();

        assertThat(account.tryCharge(greedy, Owner.SERVER, 1)).isFalse();
        assertThat(account.hasHeadroom(greedy, 1)).isTrue();
        for (MemoryUse other : MemoryUse.values()) {
            if (other != greedy && other != MemoryUse.BORROWED) {
                assertThat(account.tryCharge(other, Owner.SERVER, budget.reservedBytes(other)))
                        .isTrue();
                assertThat(account.tryCharge(other, Owner.SERVER, 1)).isFalse();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 100000", "true, 120000"})
    void admittedBytesNeverExceedTheBudgetExceptAfterBorrowing(boolean borrows, long bytesMax) {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            try (MemoryAccount own = budget.open(() -> 0)) {
                for (int step = 0; step < 500; step++) {
                    MemoryUse use = List.of(MemoryUse.values()).get(random.nextInt(MemoryUse.values().length));
                    long bytes = random.nextInt(5_000);
                    if (random.nextInt(4) == 0) {
                        own.release(use, Math.min(bytes, budget.usedBytes(use)));
                    } else if ((borrows || use != MemoryUse.BORROWED) && own.hasHeadroom(use, bytes)) {
                        own.charge(use, bytes);
                    }
                    assertThat(Arrays.stream(MemoryUse.values())
                                    .mapToLong(budget::usedBytes)
                                    .sum())
                            .as("seed %d", seed)
                            .isLessThanOrEqualTo(bytesMax);
                }
            }
        }
    }

    @Test
    void connectionsBorrowOnlyUnusedMemoryAndLeaveEachUseHalfOfItsReserve() {
        assertThat(account.lendsToConnection(1)).isFalse();
        account.charge(MemoryUse.CONNECTIONS, account.availableBytes(MemoryUse.CONNECTIONS));
        assertThat(account.lendsToConnection(40_000)).isTrue();
        assertThat(account.lendsToConnection(40_001)).isFalse();
        account.charge(MemoryUse.METADATA, 12_000);
        account.charge(MemoryUse.LEASES, 5_000);
        assertThat(account.availableBytes(MemoryUse.BORROWED)).isEqualTo(95_000 - 43_000 - 17_000);

        account.charge(MemoryUse.BORROWED, 35_000);

        assertThat(account.tryCharge(MemoryUse.REQUESTS, Owner.SERVER, 7_000)).isTrue();
        assertThat(account.tryCharge(MemoryUse.REQUESTS, Owner.SERVER, 1)).isFalse();
        assertThat(account.tryCharge(MemoryUse.DELIVERIES, Owner.SERVER, 5_000)).isTrue();
        assertThat(account.reportRejection(MemoryUse.CONNECTIONS)).contains("76 KiB of memory for connections");
    }

    @Test
    void shardsShareTheBudgetAndClosingOneReleasesItsPart() {
        MemoryAccount other = budget.open(() -> 0);
        other.charge(MemoryUse.METADATA, other.availableBytes(MemoryUse.METADATA));
        assertThat(account.hasCapacity(MemoryUse.METADATA, 1)).isFalse();

        other.close();
        other.release(MemoryUse.METADATA, 10);

        assertThat(budget.usedBytes(MemoryUse.METADATA)).isZero();
    }

    @Test
    void anOverdrawnUseLeavesTheOthersTheirReserve() {
        account.charge(MemoryUse.METADATA, 2 * SIZE_BYTES);

        assertThat(account.availableBytes(MemoryUse.CONNECTIONS))
                .isEqualTo(budget.reservedBytes(MemoryUse.CONNECTIONS));
        assertThat(account.hasCapacity(MemoryUse.METADATA, -1)).isTrue();
        assertThat(account.reportRejection(MemoryUse.METADATA)).contains("memory.budget-size", "topics");
    }
}
