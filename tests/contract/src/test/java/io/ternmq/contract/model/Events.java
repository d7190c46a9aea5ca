package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.BRIEFLY;
import static io.ternmq.contract.Waits.eventually;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Admin;
import io.ternmq.JobResult;
import io.ternmq.TernMQ;
import io.ternmq.contract.Target;
import io.ternmq.server.cli.InProcessTern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What happens to the queue or the whole application: crashes, restarts, restores, copies and deployments. */
final class Events extends Part {

    private final Program program;
    private int directoryCount;

    Events(Run run, Program program) {
        super(run);
        this.program = program;
    }

    private Path newDirectory() {
        // LOW_DISK limits only the server's folder.
        return (run.hasServer() ? run.server().folder() : target.folder).resolve("moved" + directoryCount++);
    }

    private static void tern(Object... words) {
        InProcessTern.run(Stream.of(words).map(Object::toString).toList());
    }

    private void stopApplication() {
        program.calls.releaseLateRequests();
        program.consumers.stopAll();
        program.broadcast.stop();
        if (run.has(Row.JOINED)) {
            run.model.allowRepeats(); // by the outbox's next relay
        }
        run.closeInstances();
    }

    private void startApplication() {
        program.quotas.onRestart();
        program.tenants.forgetStarts();
        run.openInstances();
        program.transactions.leaveAllToChecker();
    }

    void restart() throws IOException {
        stopApplication();
        if (run.hasServer()) {
            run.server().restartIn(run.server().data());
        }
        startApplication();
    }

    void loseShard(Account account) throws IOException {
        stopApplication();
        Target.Instance operator = run.open(User.OPERATOR);
        run.server().loseShard();
        account.checkIncomplete(operator.mq);
        operator.close();
        run.server().restartIn(run.server().data());
        startApplication();
    }

    /** A crash or a backup can lose the last acknowledgements, which an exact model would not survive. */
    private void saveExactModels() throws IOException {
        if (run.has(Row.LOG_CALLS) || run.has(Row.DEAD_LETTER_CHAIN) || run.has(Row.ACCOUNT)) {
            restart();
        }
    }

    void crash() throws IOException {
        if (run.has(Row.FILE)) {
            saveExactModels();
            program.broadcast.stop();
            program.consumers.crashAll();
            crashSender();
        } else if (run.has(Row.MEMORY) || random.nextBoolean()) {
            program.consumers.crashAny();
        } else if (canCopyRunningServer() && random.nextBoolean()) {
            crashServer();
        } else {
            crashSender();
        }
    }

    /** A copy is of one moment only while no shard forwards and no segment is freed. The checker kills such servers. */
    private boolean canCopyRunningServer() {
        return run.hasServer() && !run.has(Row.SHARDED) && !run.has(Row.SHORT_RETENTION);
    }

    /** The sender dies during the send of a list. A checker decides its transactions. */
    private void crashSender() {
        run.onFault();
        program.tenants.forgetStarts();
        program.sends.beginList();
        run.model.allowRepeats();
        run.senderInstance().crash();
        run.openSender(run.user());
        program.transactions.leaveAllToChecker();
    }

    private void crashServer() throws IOException {
        saveExactModels();
        run.onFault();
        program.consumers.crashAll();
        stopApplication();
        program.endDeployment(); // or it would relay to the server that is being copied
        run.model.allowRepeats();
        run.server().restartIn(Target.snapshot(run.server().data(), newDirectory()));
        startApplication();
    }

    void restore() throws IOException {
        saveExactModels();
        run.onFault();
        stopApplication();
        program.endDeployment();
        run.model.allowRepeats();
        Target.Instance operator = run.open(User.OPERATOR);
        operator.mq.admin().backup();
        operator.close();
        Path restored = newDirectory();
        if (run.hasServer()) {
            Path key = run.server().data().resolve("access.key");
            tern(
                    "restore",
                    run.server().backups(),
                    "--data",
                    restored,
                    "--hold",
                    "1s",
                    Files.exists(key) ? "--key=" + key : "--without-key");
            run.server().restartIn(restored);
        } else {
            tern("restore", target.folder.resolve("backups"), "--data", restored);
            target.moveTo(restored);
        }
        startApplication();
    }

    /** A planned switch, which may repeat no more than a restart. */
    void switchSite() throws IOException {
        stopApplication();
        program.endDeployment();
        run.server().switchSite(newDirectory());
        startApplication();
    }

    /** Copies the topics to an embedded queue, which must then hold what the ledger has. */
    void copy() {
        program.transactions.decideAll();
        program.quotas.lift();
        program.calls.releaseLateRequests();
        program.audit.awaitAll("the source of a copy", true, () -> program.audit.browse(run.admin()));
        List<String> topics = run.topics.stream()
                .filter(topic -> run.admin().topic(topic).isPresent())
                .toList();
        if (topics.isEmpty()) {
            return;
        }
        stopApplication();
        List<Object> options = new ArrayList<>(List.of("--allow-reordering"));
        topics.forEach(topic -> options.add("--topic=" + topic));
        if (!run.hasServer()) {
            options.add("--from-prefix=" + run.tablePrefix());
        } else if (run.server().hasUsers()) {
            options.add("--from-credentials=" + run.server().credentialsFile(User.OPERATOR));
        }
        String from = run.hasServer()
                ? run.server().address()
                : run.has(Row.FILE) ? "file:" + target.data() : target.databaseUrl();
        String to = "file:" + newDirectory();
        if (run.has(Row.FILE)) {
            tern(Stream.concat(Stream.of("copy", from, to), options.stream()).toArray());
            startApplication();
        } else { // the checker must first decide the half messages of retries
            startApplication();
            eventually(() -> tern(
                    Stream.concat(Stream.of("copy", from, to), options.stream()).toArray()));
        }
        try (TernMQ copy = TernMQ.open(to)) {
            program.audit.awaitAll("a copy", true, () -> program.audit.browse(copy.admin()));
            program.audit.checkDelayed(copy.admin(), program.delayed());
            program.jobs
                    .pending()
                    .forEach((key, item) -> assertThat(copy.cancel(item.topic, key))
                            .as("%s: the job key of %s in a copy", Rule.COPIES_KEEP_FIELDS, item)
                            .isEqualTo(JobResult.CANCELLED));
        }
    }

    void failOverDatabase() {
        run.onFault();
        program.calls.onDatabaseFailover();
        run.model.allowRepeats();
        run.senderInstance().disconnect();
        program.consumers.disconnectAll();
    }

    /** What the outbox holds for the old user must arrive or be reported. Then the operator rolls the change back. */
    void deployWithNewLogin() {
        User old = run.user();
        program.quotas.lift();
        redeploy(User.SHOP2);
        Set<String> owed = run.topics.stream()
                .flatMap(topic -> run.model.contentOf(topic, false).stream())
                .collect(Collectors.toSet());
        eventually(() -> {
            Admin admin = run.sender().admin();
            boolean isReported = admin.health().reasons().toString().contains("outbox")
                    && admin.outboxLag().orElseThrow().messages() > 0;
            observe(BRIEFLY);
            assertThat(isReported || program.audit.browse(run.admin()).containsAll(owed))
                    .as("%s: committed messages have arrived, or health and lag report them", Rule.FIGURES_AGREE)
                    .isTrue();
        });
        redeploy(old);
    }

    private void redeploy(User user) {
        run.model.allowRepeats();
        run.senderInstance().close();
        run.openSender(user);
        program.transactions.leaveAllToChecker();
    }
}
