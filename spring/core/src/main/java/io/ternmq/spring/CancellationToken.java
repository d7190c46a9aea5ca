package io.ternmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.JobResult;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import java.net.URLDecoder;
import java.net.URLEncoder;

/**
 * A topic and a recall handle as one string that an application can store: the URL-encoded topic, a colon, the handle.
 *
 * @param handle empty for a message that was due when it was sent
 */
record CancellationToken(String topic, String handle) {

    /** Precedes a job key in place of a handle. No engine's handles begin like this. */
    private static final String JOB = "job ";

    static CancellationToken ofJob(String topic, String jobKey) {
        return new CancellationToken(topic, JOB + jobKey);
    }

    RecallResult cancelWith(Producer producer) {
        if (handle.startsWith(JOB)) {
            JobResult result = producer.cancel(topic, handle.substring(JOB.length()));
            return result == JobResult.CANCELLED ? RecallResult.CANCELLED : RecallResult.UNKNOWN;
        }
        return handle.isEmpty() ? RecallResult.DELIVERED : producer.recall(topic, handle);
    }

    static CancellationToken of(SendReceipt receipt) {
        return new CancellationToken(
                receipt.partition().topic(), receipt.recallHandle().orElse(""));
    }

    static CancellationToken parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("token: '" + text + "' (expected: one that sendCancellable returned)");
        }
        return new CancellationToken(URLDecoder.decode(text.substring(0, colon), UTF_8), text.substring(colon + 1));
    }

    @Override
    public String toString() {
        return URLEncoder.encode(topic, UTF_8) + ':' + handle;
    }
}
