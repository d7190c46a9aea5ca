package io.ternmq.protocol.window;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how to park a window's backlog by the group's new header. Until then, a key that is paused, limited or
 * failing holds back the keys that had the same value of the old header, and no new backlog can be parked.
 *
 * <p>A <em>survey</em> reads from the first parked message to the window's end, and notes the range of each new key's
 * parked messages. These ranges are <em>exact</em> if they cover no other message of their keys, and then replace the old
 * ones. Otherwise they need an {@link EarlierParking}, which costs memory. They are then used only if the old ones keep a
 * key waiting.
 */
final class HeaderChange {

    /** Parked messages wait during a survey, so one without a result is followed by a pause this many times as long. */
    private static final int PAUSE_FACTOR = 20;

    private final ParkedKeys parked;
    private final FairKeys fairKeys;
    private final LongSupplier nextOffset;
    private @Nullable Survey survey;
    private long nextSurveyMs = Long.MIN_VALUE;
    private Urgency lastUrgency = Urgency.NONE;
    private boolean hasTooManyKeys;
    private long nowMs;

    enum Urgency {
        NONE,
        /** Nothing can be delivered or refilled, although messages are parked. */
        BLOCKED,
        /** The window may read no further. */
        FULL
    }

    private final class Survey {
        final ParkedKeys found = new ParkedKeys(parked::keysMax, key -> {});
        final Map<Long, Long> newKeyByOld = new HashMap<>();
        final long startMs = nowMs;
        final long firstEndOffset = nextOffset.getAsLong();
        long offset;
        boolean isExact = true;

        /** Whether an old key has messages of several new ones. */
        boolean isMixed;

        boolean isComplete;
    }

    HeaderChange(ParkedKeys parked, FairKeys fairKeys, LongSupplier nextOffset) {
        this.parked = parked;
        this.fairKeys = fairKeys;
        this.nextOffset = nextOffset;
    }

    boolean isFor(@Nullable FairKeys keys) {
        return fairKeys == keys;
    }

    boolean isSurveying() {
        return survey != null;
    }

    boolean isComplete() {
        return survey != null && survey.isComplete;
    }

    boolean isExact() {
        return survey != null && survey.isExact;
    }

    List<ParkedKey> ranges() {
        return survey == null ? List.of() : survey.found.all();
    }

    /**
     * Returns whether the window must take no new message. A survey has to reach the window's end, and the new ranges are
     * of no use to a window that is full by then.
     */
    boolean refusesNew(boolean isHalfFull) {
        return (survey != null && survey.offset >= survey.firstEndOffset) || (isHalfFull && !hasTooManyKeys);
    }

    /** Starts a survey if one is due, and returns the offset of the next message that it needs, if any. */
    long surveyOffset(long newNowMs, Urgency urgency) {
        nowMs = newNowMs;
        if (survey == null && (nowMs >= nextSurveyMs || (urgency.compareTo(lastUrgency) > 0 && !hasTooManyKeys))) {
            survey = new Survey();
            lastUrgency = urgency;
        }
        onScanned(Math.min(parked.firstOffset(), nextOffset.getAsLong()));
        return survey == null || survey.isComplete ? ParkedKeys.NONE : survey.offset;
    }

    boolean needs(long offset) {
        return survey != null && !survey.isComplete && offset < nextOffset.getAsLong();
    }

    /** Call for every message, in order. */
    void onMessage(DeliveryKeys keys, long offset, boolean isParked) {
        Survey running = survey;
        if (running == null || offset < running.offset || !needs(offset)) {
            return;
        }
        long key = DeliveryKeys.of(keys.orderingKey(), keys.fairKey()).backlogKey();
        if (!isParked) {
            running.isExact &= running.found.count(key) == 0;
            if (!running.isExact && lastUrgency == Urgency.NONE) {
                giveUp(running);
            }
        } else if (running.found.append(key, offset) || running.found.parkFrom(key, offset)) {
            running.isMixed |= parked.isBacklogKey(keys.backlogKey())
                    && running.newKeyByOld.computeIfAbsent(keys.backlogKey(), old -> key) != key;
        } else {
            onTooManyKeys(running);
        }
    }

    private void onTooManyKeys(Survey running) {
        hasTooManyKeys = true;
        fairKeys.onTooManyKeys();
        giveUp(running);
    }

    /** @param endOffset the offset after the last scanned message */
    void onScanned(long endOffset) {
        Survey running = survey;
        if (running == null || running.isComplete) {
            return;
        }
        running.offset = Math.max(running.offset, Math.min(endOffset, nextOffset.getAsLong()));
        if (running.offset >= nextOffset.getAsLong()) {
            running.isComplete = running.isExact || running.isMixed || lastUrgency == Urgency.FULL;
            if (!running.isComplete) {
                giveUp(running);
            } else if (!running.isExact
                    && running.found.keyCount() + EarlierParking.storedCount(parked) > parked.keysMax()) {
                onTooManyKeys(running);
            }
        }
    }

    private void giveUp(Survey running) {
        survey = null;
        nextSurveyMs = nowMs + ParkedKeys.STALL_MS + PAUSE_FACTOR * Math.max(0, nowMs - running.startMs);
    }
}
