package io.ternmq.mqtt.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryMemoryTest {
    /** Lagging subscribers are dropped only while memory is tight, so they can keep anything below that for good. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laggingSubscribersLeaveRoomForTheConsumersOfOtherProtocols(boolean connectionsBorrow) {
        MemoryAccount account = new MemoryBudget(100_000).open(() -> 0);
        if (connectionsBorrow) {
            account.charge(MemoryUse.BORROWED, account.availableBytes(MemoryUse.BORROWED));
        }
        for (MemoryUse use : List.of(MemoryUse.CONNECTIONS, MemoryUse.METADATA, MemoryUse.SUBSCRIPTIONS)) {
            account.charge(use, account.availableWithHeadroom(use));
        }
        var memory = new DeliveryMemory(account);
        long heldBytes = 0;

        while (!memory.isTight()) {
            memory.add(1);
            heldBytes++;
        }

        assertThat(account.availableWithHeadroom(MemoryUse.DELIVERIES)).isGreaterThan(1_000);
        assertThat(memory.fairShareBytes(1)).isLessThan(heldBytes * 2 / 3);
    }
}
