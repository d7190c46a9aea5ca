package io.ternmq.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class OpenIdsTest {
    private final OpenIds open = new OpenIds(1_000);

    @Test
    void theLargestOwnerWaitsWhileOthersGoOn() {
        assertThatThrownBy(() -> begin("shop", 1_000)).hasMessageContaining("942 of them by 'shop'");

        begin("billing", 50);
        open.all().stream().filter(id -> id.startsWith("shop")).forEach(open::remove);
        begin("shop", 800);

        assertThat(open.count()).isEqualTo(850);
    }

    private void begin(String owner, int count) {
        for (int i = 0; i < count; i++) {
            open.requireRoom(owner);
            open.add(owner + i, owner);
        }
    }
}
