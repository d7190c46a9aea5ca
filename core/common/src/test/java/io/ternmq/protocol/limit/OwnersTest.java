package io.ternmq.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.message.HostAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class OwnersTest {
    private static final int MAX = 1_600;

    private final Limits limits = new Limits(() -> 0);
    private final SharedLimit limit = new SharedLimit(limits.get(LimitKind.CONNECTIONS), () -> MAX);

    private static Owner client(int host, String id) {
        return new Owner("", HostAddress.of(new byte[] {10, 0, 0, (byte) host}, 4_000), id);
    }

    private int fill(IntFunction<Owner> owners) {
        int count = 0;
        while (limit.tryAdd(owners.apply(count), 1)) {
            count++;
        }
        return count;
    }

    @Test
    void theOwnerWhoFillsALimitGetsExactlyItsSizeAndIsNamed() {
        limit.measure("port");

        assertThat(fill(i -> client(1, "greedy"))).isEqualTo(MAX);

        assertThat(limit.tryAdd(client(2, "other"), 1)).isTrue();
        assertThat(limit.tryAdd(client(1, "same-host"), 1)).isTrue();
        assertThat(limit.tryAdd(Owner.SERVER, 1)).isFalse();
        assertThat(LimitRules.check(List.of(limits)))
                .extracting(HealthProblem::detail)
                .singleElement()
                .asString()
                .contains("times by greedy", "mostly by greedy");
    }

    @Test
    void anApplicationWithManyClientsLeavesHalfOfTheReserve() {
        assertThat(fill(i -> client(1, "device" + i))).isEqualTo(MAX + MAX / 32);

        assertThat(limit.tryAdd(client(2, "other"), 20)).isTrue();
        assertThat(limit.use().largestUsers()).containsExactly("10.0.0.1");
    }

    @Test
    void aUserIsOnePartyOnAllItsHosts() {
        fill(i -> new Owner("team-a", client(i % 200, "").address(), "device" + i));

        assertThat(limit.tryAdd(new Owner("team-b", client(1, "").address(), ""), 20))
                .isTrue();
        assertThat(limit.use().largestUsers()).containsExactly("team-a");
    }

    /** The large owner grows much more slowly than the small one takes and gives back. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aBusySmallOwnerIsNeverRejected(long seed) {
        var random = new Random(seed);
        Owner small = client(2, "small");
        int held = 0;
        int largeHeld = 0;
        for (int step = 0; step < 100_000; step++) {
            int draw = random.nextInt(100);
            if (draw < 4) {
                largeHeld += limit.tryAdd(client(1, "large" + random.nextInt(50)), 1) ? 1 : 0;
            } else if (draw < 5 && largeHeld > 0) {
                largeHeld--;
                limit.remove(client(1, "large" + random.nextInt(50)), 1);
            } else if (draw % 2 == 0 && held < 10) {
                assertThat(limit.tryAdd(small, 1)).as("step %d", step).isTrue();
                held++;
            } else if (held > 0) {
                limit.remove(small, 1);
                held--;
            }
        }

        assertThat(limit.used()).isEqualTo(held + largeHeld).isBetween(MAX - 10L, MAX + MAX / 16L);
    }

    @Test
    void ownersAreForgottenOnceThereIsRoomAgain() {
        fill(i -> client(1, "first"));
        limit.remove(Owner.SERVER, MAX);
        fill(i -> client(2, "second"));

        assertThat(limit.tryAdd(client(1, "first"), 1)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BORROWED")
    void aFullCategoryOfTheBudgetRejectsOnlyItsLargeOwner(MemoryUse use) {
        MemoryAccount memory = new MemoryBudget(10_000_000).open(() -> 0);
        while (memory.tryCharge(use, client(1, "greedy"), 1_000)) {
            assertThat(memory.admits(use, client(2, "other"), 10)).isTrue();
        }

        assertThat(memory.hasCapacity(use, 1_000)).isFalse();
        assertThat(memory.admitsToHeadroom(use, client(1, "greedy"), 1_000)).isFalse();
        assertThat(memory.tryCharge(use, client(2, "other"), 100_000)).isTrue();
        assertThat(memory.budget().use(use).largestUsers()).startsWith("greedy");
    }

    @ParameterizedTest
    @EnumSource(names = {"DELIVERIES", "REQUESTS"})
    void largeMessagesThatOverdrawTheBudgetDoNotRejectSmallOwners(MemoryUse overdrawn) {
        MemoryAccount memory = new MemoryBudget(10_000_000).open(() -> 0);
        int count = 0;
        while (memory.tryCharge(MemoryUse.WAITING, client(1, "poller" + count), 1_000)) {
            count++;
        }
        memory.charge(overdrawn, 3_000_000);

        assertThat(memory.tryCharge(overdrawn, client(2, "other"), 1_000)).isTrue();

        assertThat(memory.tryCharge(MemoryUse.WAITING, client(2, "other"), 1_000))
                .isTrue();
        assertThat(memory.tryCharge(MemoryUse.WAITING, client(1, "poller"), 1_000))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = "BORROWED", mode = EnumSource.Mode.EXCLUDE)
    void aCategoryInTheHeadroomDoesNotRejectTheSmallOwnersOfAnother(MemoryUse full) {
        for (MemoryUse other : EnumSet.complementOf(EnumSet.of(full, MemoryUse.BORROWED))) {
            MemoryAccount memory = new MemoryBudget(10_000_000).open(() -> 0);
            fill(memory, full, client(1, "greedy"));
            memory.charge(other, memory.availableWithHeadroom(other));

            assertThat(memory.tryCharge(full, client(2, "small"), 1_000))
                    .as("beside %s", other)
                    .isTrue();
            assertThat(memory.tryCharge(full, client(1, "greedy"), 1_000)).isFalse();
        }
    }

    @Test
    void smallOwnersStoreNoMoreBesideAFullCategoryThanAlone() {
        long storedBytes = 4_700_000;
        for (int restart = 0; restart < 10; restart++) {
            MemoryAccount memory = new MemoryBudget(10_000_000).open(() -> 0);
            memory.charge(MemoryUse.METADATA, storedBytes);
            memory.charge(MemoryUse.LEASES, 1_000_000);
            for (int host = 1; host < 100; host++) {
                fill(memory, MemoryUse.METADATA, client(host, "small"));
            }
            storedBytes = memory.budget().usedBytes(MemoryUse.METADATA);
        }

        assertThat(storedBytes).isBetween(4_900_000L, 5_000_000L);
    }

    private static void fill(MemoryAccount memory, MemoryUse use, Owner owner) {
        while (memory.admits(use, owner, 1_000)) {
            memory.charge(use, 1_000);
        }
    }

    @Test
    @Tag("slow")
    void countlessSmallPartiesCannotOverdrawTheBudget() {
        MemoryAccount memory = new MemoryBudget(10_000_000).open(() -> 0);
        for (int i = 0; i < 100_000; i++) {
            var address = HostAddress.of(new byte[] {10, (byte) (i >> 16), (byte) (i >> 8), (byte) i}, 4_000);
            var _ = memory.tryCharge(MemoryUse.CONNECTIONS, Owner.of(address), 100);
        }

        assertThat(memory.budget().usedBytes(MemoryUse.CONNECTIONS)).isBetween(4_300_000L, 4_600_000L);
    }

    /** After a restart, nobody knows who has filled the memory. */
    @Test
    void anUnknownLargeOwnerGetsHalfOfTheReserve() {
        MemoryAccount memory = new MemoryBudget(10_000_000).open(() -> 0);
        memory.charge(MemoryUse.METADATA, memory.availableBytes(MemoryUse.METADATA));
        int count = 0;
        while (memory.tryCharge(MemoryUse.METADATA, client(1, "greedy"), 1_000)) {
            count++;
        }

        assertThat(count).isEqualTo(150);
        assertThat(memory.tryCharge(MemoryUse.METADATA, client(2, "other"), 100_000))
                .isTrue();
    }
}
