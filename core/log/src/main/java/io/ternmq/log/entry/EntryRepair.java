package io.ternmq.log.entry;

import java.nio.ByteBuffer;

/**
 * Corrects a single changed byte in a run of entries whose CRC-32C is known. A bad byte in an entry's header or table
 * would otherwise cost every message of the entry.
 *
 * <p>A CRC is linear, so the difference between two checksums tells which change of which byte would cause it. Larger
 * damage can look the same by chance. A correction is therefore accepted only if every entry and record is then valid,
 * and never within a message, where the risk grows with the size and the loss is that one message. The exception is the
 * base of a batch, which is small, and whose loss would cost the whole batch.
 */
public final class EntryRepair {
    private static final int CRC_32C_POLYNOMIAL = 0x82F63B78;

    private EntryRepair() {}

    /**
     * @param bytes whole entries, which are corrected in place
     * @param checksumDifference the XOR of their actual and their expected CRC-32C
     * @return whether they were corrected; otherwise they are unchanged
     */
    public static boolean repair(byte[] bytes, int checksumDifference, long logId, long position) {
        int difference = checksumDifference;
        for (int at = bytes.length - 1; at >= 0 && difference != 0; at--) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                difference = difference < 0 ? ((difference ^ CRC_32C_POLYNOMIAL) << 1) | 1 : difference << 1;
            }
            if (difference >>> Byte.SIZE == 0) {
                bytes[at] ^= (byte) difference;
                if (isPlausible(bytes, at, logId, position)) {
                    return true;
                }
                bytes[at] ^= (byte) difference;
            }
        }
        return false;
    }

    private static boolean isPlausible(byte[] bytes, int changed, long logId, long position) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        var entry = new EntryView();
        for (int at = 0; at < bytes.length; at += entry.totalBytes()) {
            entry.wrap(buffer, at);
            if (bytes.length - at < EntryLayout.HEADER_BYTES
                    || entry.headerProblem(position + at, logId) != null
                    || entry.totalBytes() > bytes.length - at
                    || entry.problem() != null) {
                return false;
            }
            entry.beginRows();
            while (entry.nextRow()) {
                boolean isChanged =
                        changed >= entry.recordIndex() && changed < entry.recordIndex() + entry.recordBytes();
                boolean isBase = !entry.row().isDelta() && entry.row().precedesDelta();
                if (!entry.isRecordValid() || (isChanged && RecordKind.isMessage(entry.kind()) && !isBase)) {
                    return false;
                }
            }
        }
        return true;
    }
}
