package io.ternmq.remoting.body;

import io.ternmq.protocol.member.ConsumerKind.Fetch;
import io.ternmq.protocol.member.ConsumerKind.Sharing;
import io.ternmq.protocol.member.ConsumerKind.Start;

/**
 * Converts between a group's consume modes and RocketMQ's enum names. Non-Java clients send some of them as numbers.
 */
public final class ConsumerEnumNames {
    private ConsumerEnumNames() {}

    static Fetch fetch(String name) {
        return switch (name) {
            case "CONSUME_ACTIVELY", "PULL", "0" -> Fetch.PULL;
            case "CONSUME_POP", "POP", "2" -> Fetch.LEASE;
            default -> Fetch.PUSH;
        };
    }

    /**
     * Returns the consume type that is reported to admin tools. It is never CONSUME_POP: RocketMQ 4.x lacks that type,
     * and with it the tools cannot determine whether a message was consumed.
     */
    public static String of(Fetch fetch) {
        return switch (fetch) {
            case PULL -> "CONSUME_ACTIVELY";
            case PUSH, LEASE -> "CONSUME_PASSIVELY";
        };
    }

    static Sharing sharing(String name) {
        return switch (name) {
            case "BROADCASTING", "0" -> Sharing.BROADCASTING;
            default -> Sharing.CLUSTERING;
        };
    }

    static Start start(String name) {
        return switch (name) {
            case "CONSUME_FROM_FIRST_OFFSET" -> Start.FIRST;
            case "CONSUME_FROM_TIMESTAMP" -> Start.TIME;
            default -> Start.LAST;
        };
    }

    public static String of(Start start) {
        return switch (start) {
            case LAST -> "CONSUME_FROM_LAST_OFFSET";
            case FIRST -> "CONSUME_FROM_FIRST_OFFSET";
            case TIME -> "CONSUME_FROM_TIMESTAMP";
        };
    }
}
