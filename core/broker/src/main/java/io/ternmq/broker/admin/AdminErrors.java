package io.ternmq.broker.admin;

import io.ternmq.admin.Page;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;

/** Creates the rejections that several admin operations share. */
final class AdminErrors {
    private AdminErrors() {}

    /** @param detail in the form {@code name: value (expected: ...)} */
    static RejectedException illegal(String detail) {
        return new RejectedException(ErrorCode.ILLEGAL, detail);
    }

    static RejectedException unknownTopic(String name) {
        return new RejectedException(ErrorCode.UNKNOWN_TOPIC, "topic: " + name + " (expected: one that exists)");
    }

    static RejectedException unknownGroup(String name) {
        return new RejectedException(ErrorCode.UNKNOWN_GROUP, "group: " + name + " (expected: one that exists)");
    }

    /** Validates the requested size of a list that is not paged. The limits are the same as for the size of a page. */
    static void checkCount(int countMax) {
        if (countMax < 1 || countMax > Page.LIMIT_MAX) {
            throw illegal("count: " + countMax + " (expected: 1.." + Page.LIMIT_MAX + ")");
        }
    }
}
