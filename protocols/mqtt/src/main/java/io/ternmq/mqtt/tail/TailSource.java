package io.ternmq.mqtt.tail;

import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.message.ApplicationMessage;

/** An ordered source of tailed messages. */
public interface TailSource {
    /** Adds a checkpoint to the batch, so that a restart resumes after the given message. */
    void checkpointAfter(ApplicationMessage last, AtomicBatch atomicBatch);
}
