package io.ternmq.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryLimitTest {
    private final MemoryLimit limit = new MemoryLimit(100, 40);

    @Test
    void aClientThatTakesNothingLeavesTheOthersTheirRoom() {
        MemoryLimit.Share slow = limit.newShare();
        MemoryLimit.Share quick = limit.newShare();

        assertThat(slow.tryHold(30)).isTrue();
        assertThat(slow.tryHold(30)).as("beyond its share").isFalse();
        assertThat(quick.tryHold(30)).isTrue();
        assertThat(limit.heldBytes()).isEqualTo(60);
    }

    @Test
    void aLargeResponseMayExceedItsShareButNotTheTotalLimit() {
        MemoryLimit.Share share = limit.newShare();

        assertThat(share.tryHold(101)).isFalse();
        assertThat(share.tryHold(90)).isTrue();
        assertThat(share.hasCapacity()).isFalse();
        assertThat(limit.newShare().tryHold(11)).isFalse();
        assertThat(limit.heldBytes()).isEqualTo(90);
    }

    @Test
    void closingAShareReleasesItsBytesOnce() {
        MemoryLimit.Share share = limit.newShare();
        share.hold(70);

        share.close();
        share.release(70);
        share.hold(5);

        assertThat(limit.heldBytes()).isZero();
        assertThat(share.tryHold(1)).isFalse();
    }

    /** 45 clients that read nothing had everybody else answered 'busy' for half a minute. */
    @Test
    void slowClientsCannotStarveANewOne() {
        MemoryLimit all = new MemoryLimit(24 << 20, 6 << 20);
        for (int i = 0; i < 200; i++) {
            MemoryLimit.Share slow = all.newShare();
            slow.hold(Math.min(512 << 10, slow.availableBytes()));
        }

        assertThat(all.newShare().availableBytes()).isGreaterThan(1 << 10);
        assertThat(all.heldBytes()).as("with the overdraft for small responses").isLessThan(27 << 20);
    }

    @Test
    void listenersShareTheOutboundMemoryButEachCanAlwaysServeAClient() {
        var outbound = new OutboundMemory(8 << 20);
        MemoryLimit.Share first =
                new MemoryLimit(8 << 20, 8 << 20).within(outbound).newShare();
        MemoryLimit other = new MemoryLimit(8 << 20, 8 << 20).within(outbound);

        first.hold(8 << 20);
        assertThat(other.newShare().tryHold(1 << 20)).isTrue();
        assertThat(other.newShare().isExhausted()).isTrue();
        assertThat(outbound.windowBytes(64 << 10)).isEqualTo(OutboundMemory.WINDOW_BYTES_MIN);

        first.close();
        assertThat(other.newShare().hasCapacity()).isTrue();
        assertThat(outbound.windowBytes(64 << 10)).isEqualTo(64 << 10);
    }

    @Test
    void aGatewayCanDrainAShardWhoseResponsesFillTheBudget() {
        MemoryAccount account = new MemoryBudget(1_000).open(() -> 0);
        MemoryLimit.Share gateway = new MemoryLimit(2_000, 2_000, account).newShare();
        new MemoryLimit(2_000, 2_000, account).newShare().hold(1_000);

        assertThat(gateway.isExhausted()).isFalse();
        gateway.hold(1);
        assertThat(gateway.isExhausted()).isTrue();
    }

    @Test
    void memoryIsScarceFromThreeQuarters() {
        MemoryLimit.Share share = limit.newShare();
        assertThat(share.isScarce()).isFalse();

        limit.newShare().hold(80);

        assertThat(share.isScarce()).isTrue();
    }

    @Test
    void largeResponsesLeaveRoomForSmallOnes() {
        MemoryLimit all = new MemoryLimit(24 << 20, 6 << 20);
        MemoryLimit.Share large = all.newShare();
        for (; large.fits(4 << 20); large = all.newShare()) {
            large.hold(4 << 20);
        }

        assertThat(all.heldBytes()).isEqualTo(20 << 20);
        assertThat(large.deferrals()).isOne();
        assertThat(all.newShare().fits(100 << 10)).isTrue();

        large.hold(6 << 20); // reads that began together may overdraw the memory
        assertThat(all.newShare().availableBytes()).isEqualTo(MemoryLimit.SMALL_RESPONSE_BYTES);
    }
}
