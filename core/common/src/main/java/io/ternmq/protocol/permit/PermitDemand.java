package io.ternmq.protocol.permit;

/**
 * A holder's demand for the permits, or for the tokens, of one key.
 *
 * @param held how many it has, in use or not
 * @param needed how many its consumers are likely to use. All holders get these first
 * @param wanted how many it has messages for; at least {@code needed}
 */
public record PermitDemand(int held, int needed, int wanted) {
    static final PermitDemand NONE = new PermitDemand(0, 0, 0);

    /** A lower grant does not count until the holder reports that it has complied. */
    PermitDemand afterGrant(int granted) {
        return granted > held ? new PermitDemand(granted, needed, wanted) : this;
    }

    PermitDemand withdrawn() {
        return new PermitDemand(held, 0, 0);
    }
}
