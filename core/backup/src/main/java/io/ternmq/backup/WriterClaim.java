package io.ternmq.backup;

import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Decides whether a server that has just started may continue the rounds of its history. A copy of a site's disk looks
 * like the site after a restart, and differs only in that the site still runs. So the server writes a {@link
 * Round#claim}, and wins if no other round follows for {@link SiteTiming#SILENCE_MS}. Not thread-safe.
 */
final class WriterClaim {
    /** A deposed leader can finish the upload that it has begun. */
    private static final int HEARTBEATS_OF_DEPOSED_LEADER_MAX = 1;

    private final StoredRounds rounds;
    private final LongSupplier clock;
    private final long memberSinceMs;

    private boolean isWon;
    /** The last round that this claim has written or seen. */
    private long number = StoredRounds.NONE;

    private long silentSinceMs;
    private int heartbeatCount;

    /** @param memberSinceMs when this node of a cluster started; {@link Long#MAX_VALUE} for a single server */
    WriterClaim(StoredRounds rounds, LongSupplier clock, long memberSinceMs) {
        this.rounds = rounds;
        this.clock = clock;
        this.memberSinceMs = memberSinceMs;
    }

    boolean isWon() {
        return isWon;
    }

    /** Call when this server has stored a round, which it may without a claim if there was none to continue. */
    void onStored() {
        isWon = true;
    }

    /**
     * Advances the claim, and returns whether it is won.
     *
     * @param last the last intact round, which this server's log continues
     * @param lastNumber the highest number in the store at {@code listedMs}, or later
     * @throws GapException if another server writes the rounds
     */
    boolean advance(Round last, long lastNumber, long listedMs) throws IOException {
        if (isWon || isOfOwnCluster(last)) {
            isWon = true;
        } else if (number == StoredRounds.NONE || lastNumber < number) {
            boolean isCreated = rounds.store()
                    .create(rounds.name(lastNumber + 1), last.claim().encode());
            number = isCreated ? lastNumber + 1 : StoredRounds.NONE;
            silentSinceMs = clock.getAsLong();
        } else {
            countOthers(lastNumber);
            isWon = listedMs - silentSinceMs >= SiteTiming.SILENCE_MS;
        }
        return isWon;
    }

    /** This node has received entries of the round since its start, so their writer was its own cluster's leader. */
    private boolean isOfOwnCluster(Round round) {
        return !round.isEmpty() && round.firstEntryMs() > memberSinceMs;
    }

    private void countOthers(long lastNumber) throws IOException {
        for (; number < lastNumber; number++) {
            Round later = rounds.readIntact(number + 1);
            if (later == null || !later.isClaim()) {
                // Entries that this log has too may come from the site that it has replaced, which writes no
                // heartbeats.
                heartbeatCount += later != null && later.isEmpty() ? 1 : 0;
                silentSinceMs = clock.getAsLong();
            }
        }
        if (heartbeatCount > (memberSinceMs == Long.MAX_VALUE ? 0 : HEARTBEATS_OF_DEPOSED_LEADER_MAX)) {
            throw GapException.divergence("another server writes its rounds");
        }
    }
}
