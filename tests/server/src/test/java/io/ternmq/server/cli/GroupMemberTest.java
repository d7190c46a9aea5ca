package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code tern sub} as a member of a group on a server. */
class GroupMemberTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int QUEUES = 4;

    @TempDir
    private Path folder;

    private ServerFixture server;
    private ServerCommands tern;

    @BeforeEach
    void start() {
        server = ServerFixture.startOnReservedPort(folder);
        tern = new ServerCommands(server.address());
        tern.succeed("topic create T --queues " + QUEUES);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void twoMembersShareTheQueuesAndTheLastOneTakesAll() {
        var first = new CommandRun();
        CompletableFuture<Integer> last = sub(first, "--count", "1000", "--wait", "3s");
        var second = new CommandRun();
        CompletableFuture<Integer> leaving = sub(second, "--count", "2");
        await().atMost(PATIENCE).until(() -> {
            send(QUEUES);
            return leaving.isDone();
        });
        assertThat(leaving.join()).isEqualTo(ExitStatus.OK);
        send(QUEUES);

        assertThat(last).succeedsWithin(PATIENCE);
        tern.succeed("list T --max 1000");
        assertThat(second.out().lines()).hasSize(2);
        assertThat((first.out() + second.out()).lines())
                .containsAll(tern.out().lines().toList());
    }

    @Test
    void followsAResetWhileItRuns() {
        send(QUEUES);
        var member = new CommandRun();
        CompletableFuture<Integer> status = sub(member, "--count", Integer.toString(2 * QUEUES));
        await().atMost(PATIENCE).until(() -> member.out().lines().count() == QUEUES);

        tern.succeed("group reset G --topic T --to earliest");

        assertThat(status).succeedsWithin(PATIENCE).isEqualTo(ExitStatus.OK);
    }

    @Test
    void goesOnAfterTheServerWasRestarted() {
        send(1);
        var member = new CommandRun();
        CompletableFuture<Integer> status = sub(member, "--count", "2");
        var follower = new CommandRun();
        CompletableFuture<Integer> following = start(follower, "--count", "2");
        await().atMost(PATIENCE)
                .until(() -> !member.out().isEmpty() && !follower.out().isEmpty());

        int port = server.server().brokerPort();
        server.close();
        await().atMost(PATIENCE).until(() -> follower.err().contains("retrying until it succeeds"));
        server = ServerFixture.start(folder, "broker.port=" + port);
        send(1);

        assertThat(status).succeedsWithin(PATIENCE).isEqualTo(ExitStatus.OK);
        assertThat(following).succeedsWithin(PATIENCE).isEqualTo(ExitStatus.OK);
    }

    @Test
    void commitsOnlyThePrintedPartOfABatch() {
        send(3 * QUEUES);
        tern.succeed("sub T --group G --from earliest --count 1");
        String first = tern.out();

        tern.succeed("sub T --group G --count " + (3 * QUEUES - 1));

        assertThat((first + tern.out()).lines()).doesNotHaveDuplicates().noneMatch(line -> line.contains("retries="));
    }

    @Test
    void aConsumedMessageHasTheFieldsOfABrowsedOne() {
        tern.succeed("pub T --tag paid --key a --key b --property region=east --body x");
        tern.succeed("list T --json");
        Map<String, Object> browsed = tern.json().toMap();

        tern.succeed("sub T --group G --from earliest --count 1 --json");

        assertThat(tern.json().toMap()).isEqualTo(browsed);
    }

    @Test
    void aUserWhoMayOnlyBrowseFollowsWithoutAGroup(@TempDir Path credentials) {
        tern.succeed("pub T --body visible");
        Path root = credentials.resolve("root");
        Path reader = credentials.resolve("reader");
        tern.succeed("user create root --role admin --save " + root);
        tern.succeed("user create ada --role reader --save " + reader + " --credentials " + root);

        tern.succeed("sub T --from earliest --count 1 --wait 60s --credentials " + reader);

        assertThat(tern.out()).contains("visible");
    }

    @Test
    void findsAllLargeMessagesOfAKey() {
        tern.succeed("pub T --key large --size 1MiB --count 6");

        tern.succeed("list T --key large --json");

        assertThat(tern.bodies()).hasSize(6).allMatch(body -> body.length() == 1 << 20);
    }

    private CompletableFuture<Integer> sub(CommandRun run, String... options) {
        return start(
                run,
                Stream.concat(Stream.of("--group", "G"), Stream.of(options)).toArray(String[]::new));
    }

    private CompletableFuture<Integer> start(CommandRun run, String... options) {
        String[] arguments = Stream.concat(
                        Stream.of("sub", "T", "--from", "earliest", "--connect", server.address()), Stream.of(options))
                .toArray(String[]::new);
        return CompletableFuture.supplyAsync(() -> run.run(arguments), work -> new Thread(work).start());
    }

    private void send(int count) {
        tern.succeed("pub T --body m --count " + count);
    }
}
