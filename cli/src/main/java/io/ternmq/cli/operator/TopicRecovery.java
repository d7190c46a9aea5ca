package io.ternmq.cli.operator;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQ;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.copy.CopyCount;
import io.ternmq.cli.copy.CopyEndpoint;
import io.ternmq.cli.copy.Keep;
import io.ternmq.cli.copy.QueueCopy;
import io.ternmq.cli.copy.TopicAppend;
import io.ternmq.cli.text.NearestWord;
import io.ternmq.runtime.EngineMQ;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Appends one topic of restored data directories to a running queue. */
public final class TopicRecovery implements AutoCloseable {
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);

    private final CommandContext context;
    private final String topic;
    private final String newName;
    private final Keep keep;
    private final Duration timeout;
    private final TernMQ queue;
    private final CopyEndpoint target;

    /**
     * @param missing how many of the messages the target does not have afterwards
     * @param delayed how many delayed messages were appended
     */
    public record Result(long messages, long missing, long delayed) {}

    /** Connects to the target, so that a wrong address fails before a backup is unpacked. */
    public TopicRecovery(CommandContext context, ServerOptions server, String topic, String newName, Keep keep) {
        this.keep = keep;
        NameArguments.checkTopic(topic);
        NameArguments.checkTopic(newName);
        this.context = context;
        this.topic = topic;
        this.newName = newName;
        this.timeout = server.timeout().compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : server.timeout();
        String address = server.connect();
        if (address.startsWith(CopyCommand.FILE)) {
            CopyCommand.check("--connect", address, true);
        }
        this.queue =
                address.startsWith(CopyCommand.FILE) ? CopyCommand.openFile(address) : server.api(context, Map.of());
        this.target = new CopyEndpoint(EngineMQ.engineOf(queue), timeout, server.isDatabase());
        try {
            target.checkReachable();
        } catch (RuntimeException e) {
            queue.close();
            throw e;
        }
    }

    /**
     * @param shards for each shard, a directory that an embedded queue can open
     * @param isCancelled tests, by id and due time, whether a delayed message is to be left out
     */
    public Result from(List<Path> shards, BiPredicate<String, Long> isCancelled) {
        List<TernMQ> opened = new ArrayList<>();
        try {
            List<TopicAppend.Source> sources = new ArrayList<>();
            for (Path shard : shards) {
                TernMQ source = CopyCommand.openFile(CopyCommand.FILE + shard.toAbsolutePath());
                opened.add(source);
                var endpoint = new CopyEndpoint(EngineMQ.engineOf(source), timeout, false);
                sources.add(new TopicAppend.Source(QueueCopy.source(endpoint, null), endpoint));
            }
            requireTopic(sources);
            TopicAppend append = new TopicAppend(
                            sources,
                            target,
                            NameEscaping.escape(topic),
                            NameEscaping.escape(newName),
                            keep,
                            notice -> context.err().println("tern restore: " + notice))
                    .withoutCancelled(isCancelled);
            CopyCount count = append.run();
            return new Result(count.source(), count.source() - count.target(), append.delayedCount());
        } finally {
            opened.forEach(TernMQ::close);
        }
    }

    private void requireTopic(List<TopicAppend.Source> sources) {
        List<String> known = sources.stream()
                .flatMap(source -> source.catalog().topics().keySet().stream())
                .map(NameEscaping::unescape)
                .toList();
        if (!known.contains(topic)) {
            String suggestion = NearestWord.of(topic, known)
                    .map(nearest -> " (did you mean '" + nearest + "'?)")
                    .orElse("");
            throw new InvalidRequestException("the backup has no topic '" + topic + "' at the restore point"
                    + suggestion + "; if it was deleted, pass --until with a time at least a second before the"
                    + " deletion, which 'tern audit' shows");
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
