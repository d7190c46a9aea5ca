package io.ternmq.log.entry;

/**
 * Byte layout of a control record, big-endian. Size and magic are at the same offsets as in a message record.
 * <pre>
 *   0          4          8      12
 *   +----------+----------+------+-------- … ------+
 *   |total size|  magic   | kind | payload         |
 *   +----------+----------+------+-------- … ------+
 * </pre>
 */
public final class ControlRecordLayout {
    public static final int MAGIC_VALUE = 0x5445434F; // "TECO"

    public static final int TOTAL_SIZE = 0;
    public static final int MAGIC = 4;
    public static final int KIND = 8;
    public static final int PAYLOAD = 12;

    private ControlRecordLayout() {}
}
