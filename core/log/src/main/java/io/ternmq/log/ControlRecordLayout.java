package io.ternmq.log;

/**
 * Byte layout of a control record, big-endian. Size and magic are at the same offsets as in a message record.
 * <pre>
 *   0          4          8      12
 *   +----------+----------+------+-------- … ------+
 *   |total size|  magic   | kind | payload         |
 *   +----------+----------+------+-------- … ------+
 * </pre>
 */
final class ControlRecordLayout {
    static final int MAGIC_VALUE = 0x5445434F; // "TECO"

    static final int TOTAL_SIZE = 0;
    static final int MAGIC = 4;
    static final int KIND = 8;
    static final int PAYLOAD = 12;

    private ControlRecordLayout() {}
}
