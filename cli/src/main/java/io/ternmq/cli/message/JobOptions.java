package io.ternmq.cli.message;

import io.ternmq.Message;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobRequest;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make the message of {@code tern pub} a keyed job. */
final class JobOptions {
    @Option(
            names = "--replacing",
            paramLabel = "JOB_KEY",
            description = "replace the pending message with this job key; needs --delay or --at")
    private @Nullable String replacing;

    @Option(
            names = "--unless-pending",
            paramLabel = "JOB_KEY",
            description = "skip the message if one with this job key is pending; needs --delay or --at")
    private @Nullable String unlessPending;

    @Option(
            names = "--at-most",
            paramLabel = "DURATION",
            description = "how long replacements may postpone the job in all")
    private @Nullable String atMost;

    /** Returns null if the message is no keyed job. */
    @Nullable
    JobRequest request() {
        if (replacing != null && unlessPending != null) {
            throw new UsageException("--replacing and --unless-pending together (expected: one of them)");
        }
        String key = replacing != null ? replacing : unlessPending;
        if (key == null) {
            if (atMost != null) {
                throw new UsageException("--at-most: '" + atMost + "' (expected: only with --replacing)");
            }
            return null;
        }
        long waitMsMax = atMost == null
                ? 0
                : Amounts.duration("--at-most", atMost, Duration.ofMillis(1), Message.DELAY_MAX)
                        .toMillis();
        try {
            return new JobRequest(
                    replacing != null ? JobRequest.Action.REPLACE : JobRequest.Action.SKIP,
                    key,
                    waitMsMax,
                    UUID.randomUUID().toString());
        } catch (RejectedException invalid) {
            throw new UsageException(invalid.detail());
        }
    }
}
