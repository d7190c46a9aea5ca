package io.ternmq.admin;

/** An operation in Kafka's access control lists. */
public enum AclOperation {
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12);

    private final byte code;

    AclOperation(int code) {
        this.code = (byte) code;
    }

    /** Returns the number in Kafka's protocol. */
    public byte code() {
        return code;
    }
}
