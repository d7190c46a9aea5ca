package io.ternmq.grpc.convert;

import io.ternmq.protocol.attribute.MessageType;

/** Converts message types to their protobuf equivalents. */
public final class MessageTypes {
    private MessageTypes() {}

    public static apache.rocketmq.v2.MessageType of(MessageType type) {
        return switch (type) {
            case NORMAL -> apache.rocketmq.v2.MessageType.NORMAL;
            case FIFO -> apache.rocketmq.v2.MessageType.FIFO;
            case DELAY -> apache.rocketmq.v2.MessageType.DELAY;
            case TRANSACTION -> apache.rocketmq.v2.MessageType.TRANSACTION;
            case PRIORITY -> apache.rocketmq.v2.MessageType.PRIORITY;
        };
    }
}
