package io.ternmq.protocol.permit;

import java.util.List;

/**
 * All that a holder has and wants. It replaces the holder's earlier reports, so a key that it omits is given up.
 *
 * @param sequence increases with each report
 */
public record PermitReport(long sequence, List<KeyReport> keys) {

    /**
     * @param key a hash of the key's name
     * @param returnedTokens given back unspent. The ledger takes any other token that has disappeared as spent
     * @param hasDelivered whether the holder has delivered a message of the key since its last report
     */
    public record KeyReport(
            long key,
            PermitLimit limit,
            PermitDemand permits,
            PermitDemand tokens,
            int returnedTokens,
            boolean hasDelivered) {}
}
