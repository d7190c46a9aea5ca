package io.ternmq.cli.operator;

import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.DatabaseUrl;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.copy.CopyCount;
import io.ternmq.cli.copy.CopyEndpoint;
import io.ternmq.cli.copy.CopySource;
import io.ternmq.cli.copy.Keep;
import io.ternmq.cli.copy.QueueCopy;
import io.ternmq.cli.copy.TopicAppend;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.OutageReporter;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.ServerAddress;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.Engine;
import io.ternmq.jdbc.DatabaseTools;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.FileAddress;
import io.ternmq.spi.Address;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "copy",
        description = {
            "Copies topics, messages, groups with their offsets and retries, delayed messages, dead letters and "
                    + "schedules to another address, and compares both sides. Run it again to resume.",
            "With --follow it copies messages while applications use the source. Stop them, then press Enter to copy "
                    + "the rest. Start applications on the target only after the copy has ended.",
            "With --json it prints a line for each comparison: kind, name, source, target, same."
        },
        footer = {
            "  tern copy file:./data 'jdbc:postgresql://db/shop?user=shop'",
            "  tern copy 'jdbc:postgresql://db/shop?user=shop' tern://a:9876 --follow",
            "  tern copy rocketmq-namesrv:9876 tern://a:9876 --topic orders"
        })
final class CopyCommand extends LeafCommand {
    private static final long IDLE_NS = 200_000_000;
    private static final long RETRY_NS = 1_000_000_000;
    private static final long FIND_TOPICS_NS = 5_000_000_000L;
    /** How often a progress line is printed when there is no terminal. */
    private static final long LOG_NS = 10_000_000_000L;

    static final String FILE = "file:";
    /** A retention time of 100 years, so that opening a data directory for the copy does not delete old messages. */
    private static final String KEEP_ALL = "36500d";

    private final ProgressLine progress;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private @Nullable QueueCopy running;
    private long loggedNs;

    @Parameters(
            index = "0",
            paramLabel = "FROM",
            description = "a JDBC URL, file:DIRECTORY, or a TernMQ or Apache RocketMQ server: tern://HOST:PORT")
    private String from = "";

    @Parameters(index = "1", paramLabel = "TO", description = "a JDBC URL, file:DIRECTORY or tern://HOST:PORT")
    private String to = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "only this topic and the groups that consume it; may be repeated")
    private List<String> topics = List.of();

    @Option(
            names = "--append",
            description =
                    "append one --topic, without its retries, to a topic that may be in use; skips messages that it has")
    private boolean appends;

    @Option(names = "--as", paramLabel = "TOPIC", description = "like --append, to a topic of this name")
    private @Nullable String newName;

    @Option(
            names = "--allow-reordering",
            description = "succeed even if unconsumed ordered messages can be overtaken in the target")
    private boolean allowsReordering;

    @Option(names = "--keep", paramLabel = "numbers|keys|all", description = Keep.HELP)
    private @Nullable String keep;

    @Option(names = "--follow", description = "keep copying new messages until a line arrives on standard input")
    private boolean follow;

    @Option(names = "--follow-until", paramLabel = "FILE", description = "like --follow, until this file exists")
    private @Nullable Path followUntil;

    @Option(
            names = "--retry-for",
            paramLabel = "DURATION",
            description = "how long to retry if a side becomes unavailable (default: ${DEFAULT-VALUE})")
    private String retryFor = "5m";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "request timeout, in seconds or with a unit (default: ${DEFAULT-VALUE})")
    private String timeout = "30s";

    @Option(
            names = "--from-credentials",
            paramLabel = "FILE",
            defaultValue = "${env:TERN_CREDENTIALS}",
            description = "credentials for the source, if it is a server (default: $TERN_CREDENTIALS)")
    private @Nullable String fromCredentials;

    @Option(
            names = "--to-credentials",
            paramLabel = "FILE",
            defaultValue = "${env:TERN_CREDENTIALS}",
            description = "the same for the target")
    private @Nullable String toCredentials;

    @Option(
            names = "--from-trust",
            paramLabel = "FILE",
            defaultValue = "${env:TERN_TRUST}",
            description = "use TLS with the source, and trust these certificates (default: $TERN_TRUST)")
    private @Nullable String fromTrust;

    @Option(
            names = "--to-trust",
            paramLabel = "FILE",
            defaultValue = "${env:TERN_TRUST}",
            description = "the same for the target")
    private @Nullable String toTrust;

    @Option(
            names = "--from-prefix",
            paramLabel = "TEXT",
            description = "table name prefix of the source, if it is a database (default: ${DEFAULT-VALUE})")
    private String fromPrefix = "tern_";

    @Option(names = "--to-prefix", paramLabel = "TEXT", description = "the same for the target")
    private String toPrefix = "tern_";

    CopyCommand(CommandContext context) {
        super(context);
        this.progress = new ProgressLine(context.console(), context.nanoClock());
    }

    @Override
    public Integer call() throws Exception {
        topics.forEach(NameArguments::checkTopic);
        Stream.ofNullable(newName).forEach(NameArguments::checkTopic);
        Keep kept = Keep.parse(keep);
        boolean isAppend = appends || newName != null;
        if (isAppend && (topics.size() != 1 || follow || followUntil != null)) {
            throw new UsageException(
                    "--append, --as: " + (topics.size() == 1 ? "with --follow" : "with " + topics.size() + " topics")
                            + " (expected: one --topic, and no --follow)");
        }
        Duration retryDuration = Amounts.duration("--retry-for", retryFor, Duration.ZERO, Duration.ofDays(365));
        var source = ServerOptions.of(from, timeout, fromCredentials, fromTrust);
        var target = ServerOptions.of(to, timeout, toCredentials, toTrust);
        check("FROM", from, true);
        check("TO", to, false);
        if (from.equals(to) && fromPrefix.equals(toPrefix)) {
            throw new UsageException("TO: the same as FROM (expected: another address)");
        }
        if (followUntil != null && Files.exists(followUntil)) {
            throw new UsageException(
                    "--follow-until: '" + followUntil + "' exists (expected: a file that does not yet)");
        }
        try {
            CopyEndpoint reading =
                    open(from, source, () -> DatabaseTools.open(from, Map.of("prefix", fromPrefix, "schema", "check")));
            boolean isServer = !from.startsWith(FILE) && !source.isDatabase();
            CopySource catalog = QueueCopy.source(reading, isServer ? closeLater(source.open(context)) : null);
            CopyEndpoint writing = open(to, target, () -> DatabaseTools.open(to, Map.of("prefix", toPrefix)));
            writing.checkReachable(); // not retried, so that a wrong address fails at once
            if (isAppend) {
                var append = new TopicAppend(
                        List.of(new TopicAppend.Source(catalog, reading)),
                        writing,
                        NameEscaping.escape(topics.get(0)),
                        NameEscaping.escape(Objects.requireNonNullElse(newName, topics.get(0))),
                        kept,
                        this::notice);
                return report(List.of(retrying(retryDuration, append::run)));
            }
            if (isServer) {
                requireTransactionAccess(catalog, retryDuration);
            }
            var copy = new QueueCopy(
                    catalog,
                    reading,
                    writing,
                    topics.stream().map(NameEscaping::escape).collect(Collectors.toSet()),
                    allowsReordering,
                    kept,
                    this::notice,
                    this::showProgress);
            running = copy;
            return report(run(copy, retryDuration));
        } finally {
            progress.clear();
            while (!opened.isEmpty()) {
                opened.pop().close();
            }
        }
    }

    /** Errors show only the scheme of a JDBC URL, because the rest may hold a password. */
    static void check(String label, String address, boolean mustExist) {
        if (DatabaseUrl.isJdbc(address)) {
            DatabaseUrl.requireDriver(address);
        } else if (address.startsWith(FILE)) {
            Path directory = FileAddress.directory(Address.parse(address));
            if ((mustExist && !Files.isDirectory(directory.resolve("shard-0")))
                    || Files.exists(directory.resolve("shard-1"))) {
                throw new UsageException(
                        label + ": '" + address + "' (expected: the directory of a queue with one shard)");
            }
        } else if (!address.startsWith(ServerAddress.SCHEME + "://")
                && !ServerAddress.isRegistry(address)
                && HostPort.parse(address).isEmpty()) {
            throw new UsageException(
                    label + ": '" + address + "' (expected: a JDBC URL, file:DIRECTORY or tern://HOST:PORT)");
        }
    }

    private CopyEndpoint open(String address, ServerOptions options, Supplier<DatabaseTools> database) {
        Duration requestTimeout = options.timeout();
        Engine engine;
        if (options.isDatabase()) {
            engine = closeLater(database.get()).engine();
        } else {
            engine = EngineMQ.engineOf(
                    closeLater(address.startsWith(FILE) ? openFile(address) : options.api(context, Map.of())));
        }
        return new CopyEndpoint(engine, requestTimeout, options.isDatabase());
    }

    /** Opens an embedded queue without expiring its messages or raising its feature level. */
    static TernMQ openFile(String address) {
        return TernMQ.at(address)
                .set("retention.time", KEEP_ALL)
                .set("upgrade.finalize", "false")
                .open();
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    /** The final comparison lists the pending transactions, so a server that rejects this must fail the copy early. */
    private void requireTransactionAccess(CopySource catalog, Duration retryDuration) {
        try {
            List<String> _ = retrying(retryDuration, catalog::undecided);
        } catch (InvalidRequestException rejected) {
            // Servers before version 0.6 have no error code for this, and advise options that this command lacks.
            if (!String.valueOf(rejected.getMessage()).contains("the server has no users")) {
                throw rejected;
            }
            throw new InvalidRequestException("FROM: the server has no users and other machines can reach it, so it"
                    + " does not list its pending transactions; nothing was copied. Run 'tern user create admin --role"
                    + " admin --save FILE' on its machine, and pass --from-credentials FILE; its clients then need"
                    + " credentials too. Or restart it on a loopback address, without external.* settings");
        }
    }

    private List<CopyCount> run(QueueCopy copy, Duration retryDuration) throws IOException {
        loggedNs = nowNs();
        boolean _ = retrying(retryDuration, () -> {
            copy.findTopics();
            return copy.catchUp();
        });
        if (follow || followUntil != null) {
            notice("following the source; stop its applications, then "
                    + (followUntil == null ? "press Enter" : "create " + followUntil) + " to cut over");
            long foundNs = nowNs();
            while (!isCutOver()) {
                boolean findsTopics = nowNs() - foundNs >= FIND_TOPICS_NS;
                foundNs = findsTopics ? nowNs() : foundNs;
                boolean hadNew = retrying(retryDuration, () -> {
                    if (findsTopics) {
                        copy.findTopics();
                    }
                    return copy.catchUp();
                });
                showProgress();
                LockSupport.parkNanos(hadNew ? 0 : IDLE_NS);
            }
        }
        return retrying(retryDuration, copy::cutOver);
    }

    /**
     * Returns whether to start the cut-over. EOF on standard input does not start it, because a background job gets EOF
     * immediately.
     */
    private boolean isCutOver() throws IOException {
        InputStream in = context.console().in();
        return followUntil != null ? Files.exists(followUntil) : in.available() > 0 && in.read() == '\n';
    }

    private <T> T retrying(Duration retryDuration, Supplier<T> step) {
        var outage = new OutageReporter(this::notice, context.nanoClock());
        while (true) {
            try {
                T result = step.get();
                outage.onSuccess();
                return result;
            } catch (UnavailableException | OutcomeUnknownException | AdminException failure) {
                boolean isFinal = failure instanceof AdminException rejected && !rejected.isTransient();
                if (isFinal || outage.elapsedSeconds() >= retryDuration.toSeconds() || Thread.interrupted()) {
                    throw failure;
                }
                outage.onFailure(String.valueOf(failure.getMessage()));
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    private long nowNs() {
        return context.nanoClock().nanoTime();
    }

    private void showProgress() {
        QueueCopy copy = Objects.requireNonNull(running);
        Supplier<String> text = () -> String.format("%,d of %,d messages copied", copy.done(), copy.total());
        progress.show(text);
        if (!context.console().terminal() && nowNs() - loggedNs >= LOG_NS) {
            loggedNs = nowNs();
            notice(text.get());
        }
    }

    private void notice(String text) {
        progress.clear();
        context.err().println("tern copy: " + text);
        context.err().flush();
    }

    private int report(List<CopyCount> counts) {
        progress.clear();
        var table = new TextTable("KIND", "NAME", "SOURCE", "TARGET", "RESULT");
        var json = new Listing("kind", "name", "source", "target", "same");
        for (CopyCount count : counts) {
            String name = NameEscaping.unescape(count.name());
            table.row(count.kind(), name, count.source(), count.target(), count.isSame() ? "same" : "DIFFERENT");
            json.row(count.kind(), name, count.source(), count.target(), count.isSame());
        }
        if (common.json()) {
            json.objects().forEach(line -> context.out().println(JsonText.line(line)));
        } else {
            table.print(context.out());
        }
        context.out().flush();
        if (counts.stream().allMatch(CopyCount::isSame)) {
            return ExitStatus.OK;
        }
        notice("the target differs from the source; do not start applications on it");
        return ExitStatus.FAILED;
    }
}
