package io.ternmq.protocol.request;

import io.ternmq.admin.AdminException;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import java.util.Locale;

/** Signals a rejected request. This is an expected result rather than a bug, so it has no stack trace. */
public final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final ErrorCode errorCode;
    private final boolean isUnknownRequest;

    /** @param detail sent to the client, in the form {@code name: value (expected: ...)} */
    public RejectedException(ErrorCode errorCode, String detail) {
        this(errorCode, detail, false);
    }

    /** @param isUnknownRequest whether a leader has rejected the request because its version does not know it */
    public RejectedException(ErrorCode errorCode, String detail, boolean isUnknownRequest) {
        super(detail, null, false, false);
        this.errorCode = errorCode;
        this.isUnknownRequest = isUnknownRequest;
    }

    /** Returns the back-pressure rejection for a full internal queue. */
    public static RejectedException busy() {
        return new RejectedException(ErrorCode.BUSY, "the server is busy, try again later");
    }

    public static RejectedException unknownTopic(String name) {
        return new RejectedException(ErrorCode.UNKNOWN_TOPIC, "the topic '" + name + "' does not exist");
    }

    public static RejectedException unknownGroup(String name) {
        return new RejectedException(ErrorCode.UNKNOWN_GROUP, "the group '" + name + "' does not exist");
    }

    /** Logs and returns the rejection of a request that exceeds the memory budget. */
    public static RejectedException overBudget(MemoryAccount memory, MemoryUse use) {
        return new RejectedException(ErrorCode.BUSY, memory.reportRejection(use));
    }

    /** Like {@link #overBudget(MemoryAccount, MemoryUse)}, and names the rejected client to the operator. */
    public static RejectedException overBudget(MemoryAccount memory, MemoryUse use, Owner owner) {
        return new RejectedException(ErrorCode.BUSY, memory.reportRejection(use, owner.name()));
    }

    /** Like {@link #overBudget}, and names the topic or group that wanted more, to the client and to the operator. */
    public static RejectedException overShare(MemoryAccount memory, MemoryUse use, String owner, long ownedBytes) {
        return new RejectedException(
                ErrorCode.BUSY,
                memory.reportRejection(use, owner) + "; '" + owner + "' has " + ownedBytes / 1024 + " KiB");
    }

    public ErrorCode errorCode() {
        return errorCode;
    }

    public boolean isUnknownRequest() {
        return isUnknownRequest;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }

    /** Converts this rejection to the admin interface's exception. */
    public AdminException toAdminException() {
        return new AdminException(
                AdminException.Kind.valueOf(errorCode.kind().name()),
                errorCode.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                detail());
    }
}
