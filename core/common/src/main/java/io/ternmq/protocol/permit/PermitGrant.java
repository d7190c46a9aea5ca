package io.ternmq.protocol.permit;

import java.util.List;

/**
 * The ledger's response to a report.
 *
 * @param isAccepted false if the ledger has ignored the report
 * @param keys in the order of the report; empty if the holder just keeps what it has
 * @param obstacle why a key gets nothing although it may be below its limit; empty if there is no such key
 */
public record PermitGrant(boolean isAccepted, List<KeyGrant> keys, String obstacle) {

    /**
     * The totals that a holder may have, which can be less than it has reported.
     *
     * @param isContended whether another holder has less than it needs
     */
    public record KeyGrant(int permits, int tokens, boolean isContended) {}

    /** Also stands for an exchange that has failed, or whose outcome is unknown. */
    public static PermitGrant rejected(String reason) {
        return new PermitGrant(false, List.of(), reason);
    }
}
