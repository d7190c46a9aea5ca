package io.ternmq.bench.matrix;

import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Checks that the expected messages of a sample arrive intact, once, and in order if the row has one. Thread-safe. */
final class Deliveries {
    static final long SILENCE_SECONDS_MAX = 30;

    private final Sample sample;
    private final BitSet expected = new BitSet();
    private final BitSet arrived = new BitSet();
    private final BitSet failedOnce = new BitSet();
    private final int[] lastOfKey = new int[Sample.KEYS];
    private final CountDownLatch end = new CountDownLatch(1);
    private int missingCount;
    private @Nullable String fault;

    Deliveries(Sample sample, IntPredicate isExpected) {
        this.sample = sample;
        for (int number = sample.from(); number < sample.to(); number++) {
            expected.set(number, isExpected.test(number));
        }
        missingCount = expected.cardinality();
    }

    static Deliveries ofAll(Sample sample) {
        return new Deliveries(sample, number -> true);
    }

    /** Counts a delivery to a consumer. Returns whether it must acknowledge the message, or else fail it. */
    boolean handle(byte[] body) {
        if (sample.row() == Row.RETRIES && isFirstAttempt(number(body))) {
            return false;
        }
        add(body);
        return sample.row() != Row.DEAD_LETTERS;
    }

    private synchronized boolean isFirstAttempt(int number) {
        boolean isFirst = number >= 0 && !failedOnce.get(number);
        if (isFirst) {
            failedOnce.set(number);
        }
        return isFirst;
    }

    /** Counts a message that was read or listed. */
    void add(byte[] body) {
        count(number(body));
    }

    private synchronized void count(int number) {
        if (number < 0) {
            fail("a body differs from what was sent");
        } else if (arrived.get(number)) {
            fail("message " + number + " arrived twice");
        } else if (sample.row() == Row.ORDERED && number < lastOfKey[number % Sample.KEYS]) {
            fail("message " + number + " arrived after " + lastOfKey[number % Sample.KEYS]);
        } else if (expected.get(number)) {
            arrived.set(number);
            lastOfKey[number % Sample.KEYS] = number;
            if (--missingCount == 0) {
                end.countDown();
            }
        } else if (sample.row() != Row.COMPACTED) { // its older values stay until they are compacted
            fail("message " + number + " arrived, and should not have");
        }
    }

    /** Returns -1 if the body is not one of the sample. */
    private int number(byte[] body) {
        int number = 0;
        for (int at = 0; at < Math.min(Sample.DIGITS, body.length); at++) {
            number = number * 10 + body[at] - '0';
        }
        if (body.length != sample.bodyBytes() || number < sample.from() || number >= sample.to()) {
            return -1;
        }
        int at = sample.position(number);
        boolean isIntact =
                Arrays.equals(body, Sample.DIGITS, body.length, sample.noise(), at + Sample.DIGITS, at + body.length);
        return isIntact ? number : -1;
    }

    private void fail(String reason) {
        fault = fault == null ? reason : fault;
        end.countDown();
    }

    synchronized int missingCount() {
        return missingCount;
    }

    /** Returns whether all have arrived, or a wrong one has. */
    boolean isOver() {
        return end.getCount() == 0;
    }

    /** Waits until that is so, or until messages stop arriving. */
    void await() throws InterruptedException {
        int missing = -1;
        while (missing != missingCount() && !isOver()) {
            missing = missingCount();
            var _ = end.await(SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** @throws IllegalStateException if the result is wrong */
    synchronized void verify() {
        if (fault != null || missingCount > 0) {
            throw new IllegalStateException(
                    fault != null ? fault : missingCount + " of " + expected.cardinality() + " messages are missing");
        }
    }
}
