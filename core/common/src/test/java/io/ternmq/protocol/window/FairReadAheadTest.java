package io.ternmq.protocol.window;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class FairReadAheadTest {
    private static final int WINDOW_COUNT = 1_024;

    private final ParkedKeys parked = new ParkedKeys();
    private final FairReadAhead readAhead = new FairReadAhead(parked);
    private int freeCount = WINDOW_COUNT;

    /**
     * Delivers and refills, without any acknowledgement, and returns whether a key of 64 equal ones would be parked.
     */
    private boolean parksWhileAcknowledgementsLag() {
        var waiting = new ArrayDeque<FairReadAhead.Backlog>();
        long offset = 0;
        do {
            while (!readAhead.exceedsShare(offset % 64, freeCount) && readAhead.admit(freeCount)) {
                FairReadAhead.Backlog backlog = readAhead.onAdded(offset++ % 64, null);
                readAhead.onUpdated(backlog, 1, 1, 0);
                waiting.add(backlog);
                freeCount--;
            }
            if (readAhead.exceedsShare(offset % 64, freeCount)) {
                return true;
            }
            readAhead.onDelivered();
            readAhead.onUpdated(waiting.remove(), -1, -1, 0);
        } while (offset - waiting.size() < WINDOW_COUNT * 3 / 4);
        return false;
    }

    @Test
    void lateAcknowledgementsDoNotParkEqualKeys() {
        assertThat(parksWhileAcknowledgementsLag()).isFalse();
    }

    @Test
    void aWindowThatRefillsKeepCrowdedAdmitsOneMessageForEachDelivery() {
        assertThat(parked.parkFrom(1, 0)).isTrue();
        readAhead.onUpdated(readAhead.onAdded(1, null), WINDOW_COUNT, WINDOW_COUNT, 0);
        assertThat(readAhead.admit(1)).isFalse();

        readAhead.onDelivered();

        assertThat(readAhead.admit(1)).isTrue();
        assertThat(readAhead.admit(1)).isFalse();
    }
}
