package io.ternmq.shard;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;

/**
 * Makes a shard read-only for good, because a standby has replaced its site. The fence is the log's last record, so the
 * standby can continue exactly this log. Completes with the id of the site that has fenced the shard first.
 */
public final class SiteFence extends OutcomeCommand<String> {
    /** The id of the site that has replaced this one. */
    public static final StateKey<String> KEY =
            StateType.of(StateKind.SITE_FENCE, String.class).key();

    public static final String REJECTION =
            "this site is fenced, because its standby was promoted; connect to the other site";

    private String successor;

    public SiteFence(String successor, Outcome<String> outcome) {
        super(outcome);
        this.successor = successor;
    }

    @Override
    public void decide(Decision decision) {
        String earlier = decision.state().table().get(KEY);
        if (earlier != null) {
            successor = earlier;
        } else if (decision.admitsRecords(this, Decision.RECORDS_BYTES)) {
            decision.put(KEY, successor);
        }
    }

    @Override
    protected String result() {
        return successor;
    }
}
