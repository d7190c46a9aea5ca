package io.ternmq.cli.operator;

import io.ternmq.TernMQ;
import io.ternmq.admin.BackupAdmin.Branch;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.copy.CopyEndpoint;
import io.ternmq.cli.copy.QueueCopy;
import io.ternmq.cli.copy.TailAppend;
import io.ternmq.cli.copy.TopicAppend;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.runtime.EngineMQ;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Finds the messages that a replaced site has stored after its standby's last round, and appends them to the new site.
 */
public final class TailRecovery implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<TernMQ> opened = new ArrayList<>();
    /** Lists the appended topics. The new site may delete their messages, which a repetition must not take for lost. */
    private final Path progress;

    private final Set<String> appended = new TreeSet<>();
    private final Consumer<String> notices;
    private final TailAppend tail;

    /**
     * @param shards for each shard of the replaced site, a directory that an embedded queue can open
     * @param branches they limit what both logs share; the earliest counts
     * @param history the name of the new site's history
     */
    public TailRecovery(
            CommandContext context, ServerOptions server, List<Path> shards, List<Branch> branches, String history)
            throws IOException {
        this.progress = shards.get(0).resolve("appended-to-" + NameEscaping.escape(history));
        if (Files.exists(progress)) {
            appended.addAll(Files.readAllLines(progress));
        }
        this.notices = notice -> context.err().println("tern standby tail: " + notice);
        try {
            CopyEndpoint target = endpoint(server.api(context, Map.of()));
            List<TopicAppend.Source> sources = new ArrayList<>();
            for (Path shard : shards) {
                CopyEndpoint source = endpoint(open(shard));
                sources.add(new TopicAppend.Source(QueueCopy.source(source, null), source));
            }
            List<Long> timesMs = IntStream.range(0, shards.size())
                    .mapToObj(shard -> branchTimeMs(branches, shard))
                    .toList();
            this.tail = new TailAppend(sources, timesMs, target, notices);
        } catch (RuntimeException e) {
            opened.forEach(TernMQ::close);
            throw e;
        }
    }

    /** Returns where a kept log has left other histories. */
    public static List<Branch> branchesOf(Path metadataShard) {
        try (TernMQ queue = open(metadataShard)) {
            Site site = EngineMQ.engineOf(queue).serverAdmin().backups().site();
            return site == null ? List.of() : site.branches();
        }
    }

    private static TernMQ open(Path shard) {
        return CopyCommand.openFile(CopyCommand.FILE + shard.toAbsolutePath());
    }

    /** A shard without a time of its own was added after the metadata shard's. */
    private static long branchTimeMs(List<Branch> branches, int shard) {
        return branches.stream()
                .map(Branch::timesMs)
                .mapToLong(timesMs -> timesMs.get(shard < timesMs.size() ? shard : 0))
                .min()
                .orElseThrow();
    }

    private CopyEndpoint endpoint(TernMQ queue) {
        opened.add(queue);
        return new CopyEndpoint(EngineMQ.engineOf(queue), TIMEOUT, false);
    }

    /** Visits the messages that the new site lacks, and returns the topics to append to. */
    public Set<String> list(Consumer<TailAppend.LostMessage> visitor) {
        for (String topic : appended) {
            notices.accept("skipped '" + NameEscaping.unescape(topic) + "', to which an earlier command has"
                    + " appended; to compare it again, delete " + progress);
        }
        return tail.list(topic -> !appended.contains(topic), visitor);
    }

    /** Appends to the topics that {@link #list} has returned. Returns whether the new site then lacks no message. */
    public boolean append(Set<String> topics) throws IOException {
        Set<String> complete = topics.isEmpty() ? topics : tail.append(topics);
        if (appended.addAll(complete)) {
            AtomicFile.replace(progress, String.join("\n", appended));
        }
        return complete.equals(topics);
    }

    @Override
    public void close() {
        opened.forEach(TernMQ::close);
    }
}
