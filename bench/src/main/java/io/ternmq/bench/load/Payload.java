package io.ternmq.bench.load;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.SplittableRandom;

/**
 * Creates message bodies that carry a sequence number and the send time, padded with incompressible bytes.
 * <pre>
 *   0        8          16        24
 *   +--------+----------+---------+-----------
 *   | run id | sequence | sent ns | padding …
 *   +--------+----------+---------+-----------
 * </pre>
 */
final class Payload {
    static final int HEADER_BYTES = 24;
    /** The sequence number of probes, which only check that the consumer is ready. */
    static final long PROBE = -1;

    private static final int SEQUENCE = 8;
    private static final int SENT_NS = 16;
    private static final long PADDING_SEED = 7;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final long runId;
    private final byte[] template;

    Payload(long runId, int bodyBytes) {
        if (bodyBytes < HEADER_BYTES) {
            throw new IllegalArgumentException("size: " + bodyBytes + " (expected: at least " + HEADER_BYTES + ")");
        }
        this.runId = runId;
        template = new byte[bodyBytes];
        new SplittableRandom(PADDING_SEED).nextBytes(template);
        LONG.set(template, 0, runId);
    }

    byte[] body(long sequence, long sentNs) {
        byte[] body = template.clone();
        LONG.set(body, SEQUENCE, sequence);
        LONG.set(body, SENT_NS, sentNs);
        return body;
    }

    boolean isOfThisRun(byte[] body) {
        return body.length >= HEADER_BYTES && (long) LONG.get(body, 0) == runId;
    }

    /** Returns the sequence number of this run's last body within other bytes, or -1. */
    long lastSequenceIn(byte[] bytes) {
        for (int at = bytes.length - template.length; at >= 0; at--) {
            if ((long) LONG.get(bytes, at) == runId) {
                return (long) LONG.get(bytes, at + SEQUENCE);
            }
        }
        return -1;
    }

    static long sequence(byte[] body) {
        return (long) LONG.get(body, SEQUENCE);
    }

    static long sentNs(byte[] body) {
        return (long) LONG.get(body, SENT_NS);
    }
}
