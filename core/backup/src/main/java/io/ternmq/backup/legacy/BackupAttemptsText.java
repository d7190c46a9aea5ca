package io.ternmq.backup.legacy;

import io.ternmq.backup.BackupAttempt;
import io.ternmq.protocol.legacy.LegacyText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** One line per attempt, with URL-encoded texts. */
public final class BackupAttemptsText implements LegacyText<BackupAttempt.All> {
    @Override
    public String format(BackupAttempt.All value) {
        return value.attempts().stream().map(BackupAttemptsText::line).collect(Collectors.joining("\n"));
    }

    @Override
    public BackupAttempt.All parse(List<String> names, String text) {
        return new BackupAttempt.All(
                text.lines().map(BackupAttemptsText::attempt).toList());
    }

    private static String line(BackupAttempt attempt) {
        return URLEncoder.encode(attempt.destination(), StandardCharsets.UTF_8) + " " + attempt.isRunning() + " "
                + attempt.reportedMs()
                + (attempt.failure() == null ? "" : " " + URLEncoder.encode(attempt.failure(), StandardCharsets.UTF_8));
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
