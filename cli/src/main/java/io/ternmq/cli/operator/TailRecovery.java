package io.ternmq.cli.operator;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQ;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.copy.CopyCount;
import io.ternmq.cli.copy.CopyEndpoint;
import io.ternmq.cli.copy.Keep;
import io.ternmq.cli.copy.QueueCopy;
import io.ternmq.cli.copy.TopicAppend;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.runtime.EngineMQ;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the messages that a replaced site has stored after its standby's last round, and appends them to the new site.
 */
public final class TailRecovery implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<TernMQ> opened = new ArrayList<>();
    private final List<TopicAppend.Source> sources = new ArrayList<>();
    private final List<Long> branchTimesMs;
    /** Lists the appended topics. The new site may delete their messages, which a repetition must not take for lost. */
    private final Path progress;

    private final Set<String> appended = new TreeSet<>();
    private final Consumer<String> notices;
    private final CopyEndpoint target;

    public record LostMessage(String topic, String id, Instant stored, List<String> keys, int bytes) {}

    /**
     * @param shards for each shard of the replaced site, a directory that an embedded queue can open
     * @param branchTimesMs by shard, the time until which both sites have the same log
     * @param history the name of the new site's history
     */
    public TailRecovery(
            CommandContext context, ServerOptions server, List<Path> shards, List<Long> branchTimesMs, String history)
            throws IOException {
        this.progress = shards.get(0).resolve("appended-to-" + NameEscaping.escape(history));
        if (Files.exists(progress)) {
            appended.addAll(Files.readAllLines(progress));
        }
        this.branchTimesMs = branchTimesMs;
        this.notices = notice -> context.err().println("tern standby tail: " + notice);
        try {
            this.target = endpoint(server.api(context, Map.of()));
            for (Path shard : shards) {
                CopyEndpoint source = endpoint(CopyCommand.openFile(CopyCommand.FILE + shard.toAbsolutePath()));
                sources.add(new TopicAppend.Source(QueueCopy.source(source, null), source));
            }
        } catch (RuntimeException e) {
            opened.forEach(TernMQ::close);
            throw e;
        }
    }

    private CopyEndpoint endpoint(TernMQ queue) {
        opened.add(queue);
        return new CopyEndpoint(EngineMQ.engineOf(queue), TIMEOUT, false);
    }

    /** Visits the messages that the new site lacks, and returns their topics. Reports those that cannot be appended. */
    public Set<String> list(Consumer<LostMessage> visitor) {
        Set<String> topics = new TreeSet<>();
        for (String topic : TopicAppend.topics(sources)) {
            if (appended.contains(topic)) {
                notices.accept("skipped '" + NameEscaping.unescape(topic) + "', to which an earlier command has"
                        + " appended; to compare it again, delete " + progress);
                continue;
            }
            TopicAppend append = of(topic);
            long[] leftOut = {0};
            append.list(message -> {
                if (!append.canRun()) {
                    leftOut[0]++;
                    return;
                }
                topics.add(topic);
                visitor.accept(new LostMessage(
                        NameEscaping.unescape(topic),
                        message.id(),
                        message.storedAt(),
                        message.headers().keys(),
                        message.body().length));
            });
            reportLeftOut(leftOut[0], "dead letters or retries", topic);
            reportLeftOut(append.undecidedCount(), "undecided transactional messages", topic);
        }
        return topics;
    }

    private void reportLeftOut(long count, String kind, String topic) {
        if (count > 0) {
            notices.accept("not recovered: " + count + " " + kind + " in '" + NameEscaping.unescape(topic) + "'");
        }
    }

    /** Appends to the topics that {@link #list} has returned. Returns whether the new site then lacks no message. */
    public boolean append(Set<String> topics) throws IOException {
        boolean isComplete = true;
        for (String topic : topics) {
            try {
                CopyCount count = of(topic).run();
                isComplete &= count.source() == count.target();
                appended.add(topic);
                AtomicFile.replace(progress, String.join("\n", appended));
            } catch (InvalidRequestException rejection) { // the other topics need not wait for this one
                notices.accept(String.valueOf(rejection.getMessage()));
                isComplete = false;
            }
        }
        return isComplete;
    }

    private TopicAppend of(String topic) {
        return new TopicAppend(sources, target, topic, topic, Keep.parse(null), notices).since(branchTimesMs);
    }

    @Override
    public void close() {
        opened.forEach(TernMQ::close);
    }
}
