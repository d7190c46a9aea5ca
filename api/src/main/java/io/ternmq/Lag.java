package io.ternmq;

import java.time.Duration;

/**
 * The consumer lag of a group.
 *
 * @param messages the number of waiting or in-flight messages, 0 or more
 * @param age the age of the oldest of them; zero if there is none
 */
public record Lag(long messages, Duration age) {

    /** No lag. */
    public static final Lag NONE = new Lag(0, Duration.ZERO);

    /**
     * Combines the lag of two topics.
     *
     * @param other the other topic's lag
     * @return the sum of the message counts, with the greater age
     */
    public Lag plus(Lag other) {
        return new Lag(messages + other.messages, age.compareTo(other.age) >= 0 ? age : other.age);
    }
}
