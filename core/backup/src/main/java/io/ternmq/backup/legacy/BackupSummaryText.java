package io.ternmq.backup.legacy;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.legacy.LegacyText;
import java.util.Base64;
import java.util.List;

/** The encoded record in Base64. */
public final class BackupSummaryText implements LegacyText<BackupAdmin.BackupSummary> {

    @Override
    public BackupAdmin.BackupSummary parse(List<String> names, String text) {
        return RecordCodec.decode(Base64.getDecoder().decode(text), BackupAdmin.BackupSummary.class);
    }
}
