package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What no server is needed for: help, and everything that is wrong before one is asked. */
class UsageTest {

    private final CommandRun tern = new CommandRun();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pub",
                "sub",
                "list",
                "topic list",
                "topic create",
                "topic describe",
                "topic delete",
                "group list",
                "group describe",
                "group reset",
                "group blocked",
                "group keys",
                "group set-key",
                "group skip",
                "dlq list",
                "dlq show",
                "dlq redrive",
                "dlq purge",
                "dlq edit",
                "topic set",
                "group create",
                "group set",
                "group remove-topic",
                "apply",
                "definitions export",
                "group pause",
                "group resume",
                "group delete",
                "timer list",
                "timer move",
                "timer cancel",
                "schedule list",
                "schedule put",
                "schedule pause",
                "cluster status",
                "alert list",
                "audit",
                "health",
                "doctor",
                "unused",
                "mqtt sessions",
                "mqtt delete-retained",
                "bench"
            })
    void everyCommandExplainsItselfWithExamples(String command) {
        assertThat(tern.run((command + " --help").split(" "))).isEqualTo(ExitStatus.OK);
        assertThat(tern.out())
                .contains("Usage: tern " + command, "--connect", "--json", "Example", "  tern " + command);
        assertThat(tern.out()).contains("With --json it prints");
        assertThat(tern.err()).isEmpty();
    }

    @Test
    void theLogDumpExplainsItselfToo() {
        assertThat(tern.run("log", "dump", "--help")).isEqualTo(ExitStatus.OK);
        assertThat(tern.out()).contains("Usage: tern log dump", "--from", "--json", "Examples:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "group", "timer"})
    void familiesListTheirCommands(String family) {
        assertThat(tern.run(family, "--help")).isEqualTo(ExitStatus.OK);
        assertThat(tern.out()).contains("list", "Commands:");
        assertThat(tern.run(family)).isEqualTo(ExitStatus.USAGE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pub orders --connect nowhere --body x | --connect: 'nowhere' (expected: host:port",
                "pub orders --body x --size 5          | --body, --file and --size together (expected: one of them)",
                "pub orders --count 5                  | --count: '5' (expected: together with --body",
                "pub orders --body x --count 0         | --count: '0' (expected: a number, 1..",
                "pub orders --body x --delay-level 19  | --delay-level: '19' (expected: a number, 0..18)",
                "pub orders --body x --delay 5s --delay-level 1 | --delay, --at and --delay-level together",
                "pub orders --body x --delay 5x        | --delay: '5x' (expected: a duration, 1ms..3650d; units: ms,"
                        + " s, m, h, d, w, mo, y)",
                "pub orders --body x --at 2001-01-01   | --at: '2001-01-01' would be",
                "pub orders --size 5MiB                | --size: '5MiB' (expected: a size, 1B..4MiB; units: B, KiB,",
                "topic list --timeout 2h               | --timeout: '2h' (expected: a duration, 100ms..1h",
                "topic list --connect tern://a/b       | --connect: 'tern://a/b' (expected: host:port",
                "publish orders --body x               | unknown command 'publish'; did you mean 'pub'?",
                "pub orders --boddy x                  | did you mean '--body'?",
                "pub orders --file /no/such/file       | --file: '/no/such/file' (expected: a file that exists)",
                "pub or/ders --body x                  | TOPIC: 'or/ders' (expected: letters",
                "pub orders --count many --body x      | Invalid value for option '--count': 'many'",
                "pub --body x                          | Missing required parameter: 'TOPIC'",
                "sub a/# --qos 3                       | --qos: '3' (expected: a number, 0..2",
                "sub a/#/b --retain                    | filter: 'a/#/b' (expected: + alone in a level",
                "sub a --qos 1 --group g               | --group (expected: not together with --qos",
                "pub a/+ --qos 1 --body x              | topic: 'a/+' (expected: a name without +",
                "pub a --retain --key k --body x       | --key (expected: not together with --qos",
                "sub orders --group g --from middle    | --from: 'middle' (expected: earliest or latest)",
                "sub orders --group g --count -1       | --count: '-1' (expected: a number, 0..",
                "list orders --from-offset 1 --from-time 2026-01-01 | --from-offset and --from-time together",
                "topic create orders --type ordered    | --type: 'ordered' (expected: normal, fifo, delay,"
                        + " transaction, priority or any)",
                "topic create orders --queues 0        | --queues: '0' (expected: a number, 1..65535)",
                "group reset g --topic t --to never    | --to: 'never' (expected: a time such as",
                "dlq redrive g                         | nothing is chosen (expected: --all, a filter such as --error",
                "dlq redrive g --all --offset 4        | --all and --offset or --id together (expected: one of them)",
                "dlq redrive g --all --rate 0          | --rate: '0' (expected: a number, 1..1000000)",
                "dlq show g --max 0                    | --max: '0' (expected: a number, 1..",
                "dlq edit g                            | choose the dead letter with either --offset or --id",
                "dlq edit g --offset 4                 | nothing to change (expected: --body",
                "timer move t id                       | choose the time with one of --at, --delay and --now",
                "group set g --retry-delays 1s..x      | --retry-delays: 'x' (expected: a duration",
                "group set g --rate 1000000001         | --rate: '1000000001' (expected: a number, 0..1000000000)",
                "group set g --consuming maybe         | --consuming: 'maybe' (expected: on or off)",
                "topic set t --cleanup shred           | --cleanup: 'shred' (expected: delete, compaction or compact,delete)",
                "topic set t --permission all          | --permission: 'all' (expected: read-write,",
                "dlq purge g                           | needs a confirmation; add --yes",
                "bench --threads 0                     | --threads: '0' (expected: a number, 1..1024)",
                "topic remove orders                   | unknown command 'remove'; did you mean 'delete'?",
                "topc list                             | unknown command 'topc'; did you mean 'topic'?",
                "group old describe                    | unknown command 'old'",
                "version --colour                      | Unknown option: '--colour'"
            })
    void namesWhatIsWrongInOneLine(String commandLine, String message) {
        assertThat(tern.run(commandLine.trim().split(" +"))).isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains(message.trim()).doesNotContain("\tat ");
        assertThat(tern.err().lines().count()).isLessThanOrEqualTo(2);
        assertThat(tern.out()).isEmpty();
    }

    @Test
    void aKeyWithATabIsRejectedWhereverOneIsGiven() {
        assertThat(tern.run("pub", "orders", "--body", "x", "--key", "order\t42"))
                .isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains("--key: 'order", "(expected: a key that is not blank");
        assertThat(tern.run("list", "orders", "--key", "order\t42")).isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains("--key: 'order", "(expected: a key that is not blank");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic list", "sub orders --group g", "pub orders --body x", "group list", "bench"})
    void namesTheUnreachableAddress(String command) throws IOException {
        int port = FreePorts.take();
        String[] arguments = (command + " --connect 127.0.0.1:" + port).split(" ");
        assertThat(tern.run(arguments)).isEqualTo(ExitStatus.FAILED);
        assertThat(tern.err()).contains("cannot connect to 127.0.0.1:" + port).doesNotContain("\tat ");
        assertThat(tern.err().lines()).hasSize(1);
    }

    @Test
    void showsTheStackTraceOnlyWhenAsked() {
        assertThat(tern.run("topic", "list", "--connect", "127.0.0.1:1", "--verbose"))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(tern.err()).contains("\tat io.ternmq");
    }

    @Test
    void withoutACommandItListsThem() {
        assertThat(tern.run()).isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains("server", "pub", "sub", "topic", "group", "log", "bench", "version");
    }
}
