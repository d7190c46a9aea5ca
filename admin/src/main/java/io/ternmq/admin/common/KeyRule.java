package io.ternmq.admin.common;

/**
 * The settings that apply to one fair key: its own, and the group's where it has none.
 *
 * @param weight how many messages the key gets in each turn; 1 to {@link #WEIGHT_MAX}
 * @param concurrency the most messages that are leased at once; 0 for no limit
 * @param ratePerSecond the most deliveries per second; 0 for no limit
 */
public record KeyRule(int weight, int concurrency, double ratePerSecond, boolean paused) {
    public static final int WEIGHT_MAX = 1_000;
    public static final KeyRule DEFAULT = new KeyRule(1, 0, 0, false);

    /** Returns whether the key has a limit on its concurrency or its rate. A pause is not a limit. */
    public boolean isLimited() {
        return concurrency > 0 || ratePerSecond > 0;
    }
}
