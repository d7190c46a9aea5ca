package io.ternmq.coordinator;

/** Rejects a request before it has changed its group. An expected result, so it has no stack trace. */
final class GroupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final GroupError error;

    GroupException(GroupError error, String detail) {
        super(detail, null, false, false);
        this.error = error;
    }

    static GroupException unknownMember(String memberId) {
        return new GroupException(
                GroupError.UNKNOWN_MEMBER_ID, "'" + memberId + "' is not a member of the group; join it again");
    }

    static GroupException fencedInstance(String instanceId) {
        return new GroupException(
                GroupError.FENCED_INSTANCE_ID, "another member has the instance id '" + instanceId + "'");
    }

    static GroupException rebalancing() {
        return new GroupException(GroupError.REBALANCE_IN_PROGRESS, "the group is rebalancing");
    }

    static GroupException illegalGeneration(int current, int given) {
        return new GroupException(
                GroupError.ILLEGAL_GENERATION,
                "the group is in generation " + current + ", not " + given + "; join it again");
    }

    GroupError error() {
        return error;
    }

    <T> GroupReply<T> toReply() {
        return GroupReply.failed(error, String.valueOf(getMessage()));
    }
}
