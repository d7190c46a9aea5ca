package io.ternmq.broker.admin;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.upgrade.Upgrade;

/** Stores a higher {@link FeatureLevel}. */
public final class FeatureLevelRecorder {
    private FeatureLevelRecorder() {}

    /** Returns once the level is committed, and whether it was lower. Throws a rejection. */
    public static boolean raise(AdminExecutor executor, FeatureLevel level) {
        return executor.callAs(Principal.OWNER, admin -> raise(admin.shard(), level));
    }

    static boolean raise(ShardAccess shard, FeatureLevel level) {
        return shard.execute(outcome -> StateCommand.write(outcome, decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            return Upgrade.raise(decision, level);
        }));
    }
}
