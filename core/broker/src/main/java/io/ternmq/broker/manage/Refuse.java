package io.ternmq.broker.manage;

import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;

/** Creates the rejections that several admin operations share. */
final class Refuse {
    private Refuse() {}

    /** @param detail in the form {@code name: value (expected: ...)} */
    static RefusedException illegal(String detail) {
        return new RefusedException(Refusal.ILLEGAL, detail);
    }

    static RefusedException unknownTopic(String name) {
        return new RefusedException(Refusal.UNKNOWN_TOPIC, "topic: " + name + " (expected: one that exists)");
    }

    static RefusedException unknownGroup(String name) {
        return new RefusedException(Refusal.UNKNOWN_GROUP, "group: " + name + " (expected: one that exists)");
    }
}
