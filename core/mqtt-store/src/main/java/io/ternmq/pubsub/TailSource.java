package io.ternmq.pubsub;

/** An ordered source of tailed messages. */
public interface TailSource {
    /** Adds a checkpoint to the batch, so that a restart resumes after the given message. */
    void checkpointAfter(TailedMessage last, AtomicBatch batch);
}
