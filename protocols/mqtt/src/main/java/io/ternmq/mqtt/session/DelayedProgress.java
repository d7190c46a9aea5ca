package io.ternmq.mqtt.session;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;

/** The offset before which the delayed retained messages in the topic with this id have been published. */
public record DelayedProgress(int topicId, long offset) {
    public static final StateKey<DelayedProgress> ROW =
            StateType.of(StateKind.MQTT_DELAYED, DelayedProgress.class).key();
}
