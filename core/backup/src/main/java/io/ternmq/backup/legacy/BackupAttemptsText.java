package io.ternmq.backup.legacy;

import io.ternmq.backup.BackupAttempt;
import io.ternmq.protocol.legacy.LegacyText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One line per attempt, with URL-encoded texts. */
public final class BackupAttemptsText implements LegacyText<BackupAttempt.All> {

    @Override
    public BackupAttempt.All parse(List<String> names, String text) {
        return new BackupAttempt.All(
                text.lines().map(BackupAttemptsText::attempt).toList());
    }

    private static BackupAttempt attempt(String line) {
        String[] words = line.split(" ", -1);
        return new BackupAttempt(
                URLDecoder.decode(words[0], StandardCharsets.UTF_8),
                Boolean.parseBoolean(words[1]),
                Long.parseLong(words[2]),
                words.length > 3 ? URLDecoder.decode(words[3], StandardCharsets.UTF_8) : null);
    }
}
