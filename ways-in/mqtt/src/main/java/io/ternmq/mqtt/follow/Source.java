package io.ternmq.mqtt.follow;

import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.message.Publication;

/** An ordered source of tailed messages. */
public interface Source {
    /** Adds a checkpoint to the batch, so that a restart resumes after the given message. */
    void noteDone(Publication last, Bundle bundle);
}
