package io.ternmq.backup.legacy;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.legacy.LegacyState;
import io.ternmq.shard.record.ControlRecord;
import java.util.List;

/** The silence of a restored server, as the text of feature level 2, which the module {@code alert} reads at any level. */
public final class RestoreSilence {
    /** It ends in 9999. */
    private static final String JSON = "{\"id\":\"" + BackupAdmin.RESTORE_SILENCE
            + "\",\"rule\":\"*\",\"subject\":\"*\",\"untilMs\":253370764800000,"
            + "\"reason\":\"restored from a backup; delete this silence once the server replaces the original\"}";

    private RestoreSilence() {}

    public static ControlRecord record() {
        return LegacyState.put(
                new StateId(StateKind.ALERT_SILENCE, List.of(BackupAdmin.RESTORE_SILENCE)), StateValue.ofText(JSON));
    }
}
