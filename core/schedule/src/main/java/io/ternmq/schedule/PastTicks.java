package io.ternmq.schedule;

/** Finds the latest past ticks by binary search instead of enumerating all of them. */
final class PastTicks {
    private PastTicks() {}

    /**
     * Considers the most recent {@code countMax} ticks up to now, and returns the oldest of them; {@link Ticks#NEVER}
     * if there is none.
     *
     * @param doneMs only ticks after this time count
     * @param countMax at least 1
     */
    static long firstOfLatest(Ticks ticks, long doneMs, long nowMs, int countMax) {
        long from = doneMs;
        if (hasAtLeast(ticks, from, nowMs, countMax)) {
            long tooLate = nowMs;
            while (tooLate - from > 1) {
                long middle = from + (tooLate - from) / 2;
                if (hasAtLeast(ticks, middle, nowMs, countMax)) {
                    from = middle;
                } else {
                    tooLate = middle;
                }
            }
        }
        long first = ticks.after(from);
        return first <= nowMs ? first : Ticks.NEVER;
    }

    private static boolean hasAtLeast(Ticks ticks, long fromMs, long nowMs, int count) {
        long tick = fromMs;
        for (int i = 0; i < count; i++) {
            tick = ticks.after(tick);
            if (tick > nowMs) {
                return false;
            }
        }
        return true;
    }
}
