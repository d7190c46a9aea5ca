package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each client logs in, creates a topic, produces with a key and a header, consumes in a group and commits. */
class KafkaClientsTest {
    private static final String[] EXPECTED = {"0 k one h=v", "1 k two h=v", "committed 2"};

    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.2", "4.4.0"})
    void java(String version) throws Exception {
        String classPath = ClientProcesses.classPathWithClient(version);
        // The login of version 2 needs a method that Java no longer supports.
        var arguments = new ArrayList<>(
                version.startsWith("2.") ? List.of(KafkaServers.address(), "", "") : KafkaServers.login());
        arguments.add("java-" + version);

        assertThat(ClientProcesses.output(ClientProcesses.java(classPath, JavaClientProgram.class.getName(), arguments))
                        .lines())
                .containsSubsequence(
                        "version " + version,
                        "0 k none h=-1",
                        "1 k gzip h=-1",
                        "2 k snappy h=-1",
                        "3 k lz4 h=-1",
                        "4 k zstd h=-1",
                        "committed 5");
    }

    @Test
    void kcat() throws Exception {
        ClientProcesses.assume("kcat", "command -v kcat");
        String script = """
            set -eu
            k="kcat -b $1 -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=$2 -X sasl.password=$3"
            printf 'k:one\\nk:two\\n' | $k -P -t kcat -K : -H h=v -z lz4
            $k -G kcat -X auto.offset.reset=earliest -c 2 -f '%o %k %s %h\\n' kcat
            $k -C -t kcat -o -1 -e -f 'last %s\\n'
            $k -L -t kcat
            """;

        assertThat(ClientProcesses.output(withLogin(new ProcessBuilder("sh", "-c", script, "kcat"))))
                .containsSubsequence(EXPECTED[0], EXPECTED[1], "last two", "topic \"kcat\" with 1 partitions");
    }

    @Test
    void kafkajs() throws Exception {
        ProcessBuilder node = withLogin(ClientProcesses.node("kafkajs.js"));

        assertThat(ClientProcesses.output(node).lines()).containsSubsequence(EXPECTED);
    }

    @ParameterizedTest
    @CsvSource({"confluent_kafka, with_confluent_kafka.py", "kafka, with_kafka_python.py"})
    void python(String module, String program) throws Exception {
        assertThat(ClientProcesses.output(withLogin(ClientProcesses.python(module, program)))
                        .lines())
                .containsSubsequence(EXPECTED);
    }

    @Test
    void sarama() throws Exception {
        ProcessBuilder go = withLogin(ClientProcesses.sarama("with_sarama.go"));

        assertThat(ClientProcesses.output(go).lines()).containsSubsequence(EXPECTED);
    }

    private static ProcessBuilder withLogin(ProcessBuilder program) throws IOException {
        program.command().addAll(KafkaServers.login());
        return program;
    }
}
