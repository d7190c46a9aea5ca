package io.ternmq.shard.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.member.Connection;
import org.junit.jupiter.api.Test;

class QueueClaimTest {
    private static final long LOCK_MS = 1_000;

    private final QueueClaims claims = new QueueClaims(LOCK_MS);
    private final QueueClaim claim = claims.getOrAdd("billing", "orders", 1);
    private final Connection one = new StandInConnection();
    private final Connection other = new StandInConnection();

    @Test
    void aMemberHasTheQueueUntilItWasSilentForTheLockTime() {
        claim.assign(one, 0);
        assertThat(claim.renew(one, 900)).isTrue();
        assertThat(claim.lease(1_899)).isFalse();
        assertThat(claim.lease(1_900)).isTrue();
        assertThat(claim.renew(one, 1_901)).isFalse();
    }

    @Test
    void whileItWaitsItsTimeHasNotBegun() {
        claim.assign(one, 0);
        claim.onLongPoll(one, 15_000);
        assertThat(claim.lease(15_999)).isFalse();
        assertThat(claim.renew(one, 4_000)).as("a message came").isTrue();
        assertThat(claim.lease(4_999)).isFalse();
        assertThat(claim.lease(5_000)).isTrue();
    }

    @Test
    void aClaimIsReleasedWhenItsMemberLeaves() {
        claim.assign(one, 0);
        claims.memberLeft("billing", other, 1);
        assertThat(claim.lease(1)).isFalse();
        claims.memberLeft("billing", one, 2);
        assertThat(claim.lease(2)).isTrue();
        assertThat(claims.leftMs("billing")).isEqualTo(2);
    }

    @Test
    void anotherMemberTakesItOver() {
        claim.assign(one, 0);
        claim.assign(other, 1);
        assertThat(claim.renew(one, 2)).isFalse();
        claims.memberLeft("billing", one, 3);
        assertThat(claim.renew(other, 4)).isTrue();
    }

    @Test
    void expiredClaimCanBeRenewedIfUncontested() {
        claim.assign(one, 0);
        assertThat(claim.renew(one, 60_000)).isTrue();
        assertThat(claim.lease(60_999)).isFalse();
    }

    @Test
    void reportsCountUnlessTheQueueIsLeased() {
        assertThat(claim.lease(0)).isTrue();
        assertThat(claim.acceptsCommit(100)).isFalse();
        claim.endLease(new AcknowledgedOffsets(10, new long[] {7}), 1);
        assertThat(claim.acceptsCommit(6)).as("before what was done by lease").isFalse();
        assertThat(claim.acceptsCommit(8)).isTrue();
        assertThat(claim.acknowledged()).isNotNull();
        assertThat(claim.acceptsCommit(10)).isTrue();
        assertThat(claim.acknowledged()).as("the member has caught up").isNull();
        assertThat(claim.acceptsCommit(6)).as("it may go back now").isTrue();
    }

    @Test
    void unusedClaimIsRemovedAfterItsRetentionTime() {
        assertThat(claim.lease(0)).isTrue();
        claims.sweep(QueueClaims.ACKNOWLEDGED_RETENTION_MS * 2);
        assertThat(claims.find("billing", "orders", 1)).as("leased").isSameAs(claim);
        claim.endLease(new AcknowledgedOffsets(10, new long[0]), 5);
        claims.sweep(QueueClaims.ACKNOWLEDGED_RETENTION_MS);
        assertThat(claims.find("billing", "orders", 1)).isSameAs(claim);
        claims.sweep(QueueClaims.ACKNOWLEDGED_RETENTION_MS + 5);
        assertThat(claims.find("billing", "orders", 1)).isNull();
    }

    @Test
    void aMemberWhoseClaimIsForgottenAsksAnew() {
        claim.assign(one, 0);
        claims.sweep(LOCK_MS);
        assertThat(claims.find("billing", "orders", 1)).isNull();
        assertThat(claim.renew(one, LOCK_MS)).isFalse();
    }

    @Test
    void aTopicThatIsGoneLeavesNothingToPassOver() {
        claim.assign(one, 0);
        QueueClaim second = claims.getOrAdd("shipping", "orders", 0);
        assertThat(second.lease(0)).isTrue();
        second.endLease(new AcknowledgedOffsets(10, new long[0]), 0);
        claims.removeTopic("orders");
        assertThat(claim.renew(one, 1)).isFalse();
        assertThat(second.acknowledged()).isNull();
        assertThat(claims.find("shipping", "orders", 0)).isNull();
    }

    @Test
    void unclaimedQueuesHaveNoEntry() {
        assertThat(claims.find("billing", "orders", 0)).isNull();
        assertThat(claims.find("billing", "orders", 7)).isNull();
        assertThat(claims.find("billing", "orders", -1)).isNull();
        assertThat(claims.find("billing", "letters", 1)).isNull();
        assertThat(claims.find("shipping", "orders", 1)).isNull();
    }
}
