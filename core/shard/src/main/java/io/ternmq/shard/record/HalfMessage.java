package io.ternmq.shard.record;

/**
 * The message of a pending transaction: stored, but invisible to consumers until its producer commits.
 *
 * @param id the original log position, by which producers always identify it
 * @param offset the original offset in the half message queue
 * @param position the current log position
 * @param producerGroup the group that receives transaction checks
 * @param checks the number of checks so far
 * @param nextCheckMs in epoch milliseconds
 */
public record HalfMessage(long id, long offset, long position, String producerGroup, int checks, long nextCheckMs) {
    public HalfMessage checked(int newChecks, long newNextCheckMs) {
        return new HalfMessage(id, offset, position, producerGroup, newChecks, newNextCheckMs);
    }

    public HalfMessage movedTo(long newPosition) {
        return new HalfMessage(id, offset, newPosition, producerGroup, checks, nextCheckMs);
    }

    void encode(RecordOutput out) {
        out.longValue(id)
                .longValue(offset)
                .longValue(position)
                .string(producerGroup)
                .intValue(checks)
                .longValue(nextCheckMs);
    }

    static HalfMessage decode(RecordInput in) {
        return new HalfMessage(
                in.longValue(), in.longValue(), in.longValue(), in.string(), in.intValue(), in.longValue());
    }
}
