package io.ternmq;

import java.util.List;
import java.util.Optional;

/**
 * Confirms that a message is stored.
 *
 * @param id the permanent message id, which consumers also see
 * @param partition the partition that holds the message; for a delayed message, the partition that will hold it once
 *     it is due
 * @param offset the offset in that partition; for a delayed message, the offset at which it is held until due
 * @param recallHandle the handle for cancelling a delayed message; empty if the message is not delayed or cannot be
 *     recalled
 */
public record SendReceipt(String id, Partition partition, long offset, Optional<String> recallHandle) {

    // A job has no offset, so that component holds its result. Another component would break record patterns.
    private static final long FIRST_JOB_OFFSET = -2;
    private static final List<JobResult> JOB_RESULTS = List.of(JobResult.values());

    /**
     * Creates the receipt of a keyed job. Its partition and offset are negative, and it has no recall handle.
     *
     * @param id the message id
     * @param topic the job's topic
     * @param result what the send has done
     * @return the receipt
     */
    public static SendReceipt ofJob(String id, String topic, JobResult result) {
        return new SendReceipt(
                id, new Partition(topic, "", -1), FIRST_JOB_OFFSET - JOB_RESULTS.indexOf(result), Optional.empty());
    }

    /**
     * Returns what the send of a {@linkplain Message#replacing keyed job} has done.
     *
     * @return empty for other messages
     */
    public Optional<JobResult> jobResult() {
        long index = FIRST_JOB_OFFSET - offset;
        boolean isJob = index >= 0 && index < JOB_RESULTS.size();
        return isJob ? Optional.of(JOB_RESULTS.get((int) index)) : Optional.empty();
    }
}
