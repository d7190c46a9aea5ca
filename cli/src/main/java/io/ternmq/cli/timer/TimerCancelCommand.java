package io.ternmq.cli.timer;

import io.ternmq.JobResult;
import io.ternmq.TernMQ;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.rest.RestTopic;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cancel",
        description = {
            "Cancels delayed messages, so that they are never delivered. Exits with 1 if any was "
                    + "already delivered.",
            "With --json it prints an object: topic, cancelled (ids), delivered (ids that were already delivered).",
            "With --job it exits with 1 if no job is pending, and --json prints: topic, job, result."
        },
        footer = "  tern timer cancel orders 7F0000010B2018B4AAC2512C4C7E0000")
final class TimerCancelCommand extends QueueCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "topic of the messages")
    private String topic = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "ID",
            description = "message ids, as shown by 'tern timer list'")
    private List<String> ids = List.of();

    @Option(names = "--job", paramLabel = "JOB_KEY", description = "cancel the pending message with this job key")
    private @Nullable String jobKey;

    TimerCancelCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        if (ids.isEmpty() == (jobKey == null)) {
            throw new UsageException(
                    "ID and --job: " + (ids.isEmpty() ? "neither" : "both") + " (expected: one of them)");
        }
        return jobKey != null ? cancelJob(jobKey) : server.administer(context, this::cancel);
    }

    private int cancelJob(String key) {
        try (TernMQ queue = server.isHttp() ? null : server.api(context, true, Map.of())) {
            JobResult result = queue == null
                    ? new RestTopic(server.http(context), topic).cancelJob(key)
                    : queue.producer().timeout(server.timeout()).open().cancel(topic, key);
            boolean isCancelled = result == JobResult.CANCELLED;
            int status = printResult(
                    Map.of("topic", topic, "job", key, "result", isCancelled ? "cancelled" : "not-pending"),
                    isCancelled ? "cancelled job " + key : "no job " + key + " is pending");
            return isCancelled ? status : ExitStatus.FAILED;
        }
    }

    private int cancel(ServerAdmin admin) {
        List<String> cancelled = new ArrayList<>();
        List<String> delivered = new ArrayList<>();
        for (String id : ids) {
            String handle = Lookups.timer(admin, topic, id).handle();
            (AdminException.runIfFound(() -> admin.timers().cancel(handle)) ? cancelled : delivered).add(id);
        }
        if (common.json()) {
            Map<String, Object> fields = Map.of("topic", topic, "cancelled", cancelled, "delivered", delivered);
            context.out().println(JsonText.line(fields));
        } else {
            cancelled.forEach(id -> context.out().println("cancelled " + id));
            delivered.forEach(id -> context.err().println(id + " was delivered already"));
        }
        return delivered.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
