package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs behind Kafka's {@code bin/kafka-*.sh}. */
@Tag("soak")
class KafkaToolsTest {
    @TempDir
    private Path folder;

    @Test
    void theToolsManageATopicAndAGroupAndTheCompatibilityTestPasses() throws Exception {
        Path input = Files.writeString(folder.resolve("input"), "one\ntwo\nthree\n");
        Path offsets = Files.writeString(folder.resolve("offsets.json"), """
            {"version": 1, "partitions": [{"topic": "tools", "partition": 0, "offset": 1}]}""");
        String script = """
            TopicCommand SERVER --create --topic tools --partitions 1 --config retention.ms=3600000
            ConsoleProducer SERVER --topic tools
            consumer.ConsoleConsumer SERVER --topic tools --group tools --from-beginning --max-messages 3
            consumer.group.ConsumerGroupCommand SERVER --describe --group tools
            consumer.group.ConsumerGroupCommand SERVER --reset-offsets --group tools --topic tools --to-offset 2 --execute
            DeleteRecordsCommand SERVER --offset-json-file OFFSETS
            TopicCommand SERVER --alter --topic tools --partitions 4
            ConfigCommand SERVER --alter --topic tools --add-config retention.bytes=1048576
            ConfigCommand SERVER --describe --topic tools
            TopicCommand SERVER --describe --topic tools
            GetOffsetShell SERVER --topic tools --time earliest
            consumer.group.ConsumerGroupCommand SERVER --delete --group tools
            TopicCommand SERVER --delete --topic tools
            ClusterTool cluster-id SERVER
            BrokerApiVersionsCommand SERVER
            ClientCompatibilityTest SERVER --topic compatibility --num-cluster-nodes 1 --offsets-for-times-supported true \
            --cluster-id-supported true --expect-record-too-large-exception false --create-topics-supported true \
            --describe-acls-supported true --describe-configs-supported true --idempotent-producer-supported true
            """.replace("SERVER", "--bootstrap-server " + KafkaServers.address())
                .replace("OFFSETS", offsets.toString());

        String output = ClientProcesses.output(ClientProcesses.java(
                        ClientProcesses.CLASS_PATH,
                        ToolScript.class.getName(),
                        script.lines().toList())
                .redirectInput(input.toFile()));

        assertThat(output.replaceAll("(?m)^\\$ .*", "").replaceAll("\\s+", " "))
                .containsSubsequence(
                        "Created topic tools.",
                        "one two three",
                        "tools tools 0 3 3 0",
                        "tools tools 0 2",
                        "low_watermark: 1",
                        "retention.bytes=1048576",
                        "retention.ms=3600000",
                        "PartitionCount: 4",
                        "tools:0:1 tools:1:0",
                        "was successful",
                        "Cluster ID:",
                        "Produce(0): 0 to",
                        "SUCCESS.");
    }

    @Test
    void theToolsManageAclsAndScramCredentials() throws Exception {
        List<String> login = KafkaServers.login();
        Path config = Files.writeString(folder.resolve("admin.properties"), """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="%s";
            """.formatted(login.get(1), login.get(2)));
        String producer = "--allow-principal User:shop --producer --topic orders --transactional-id shop --idempotent";
        String script = """
            ConfigCommand SERVER --alter --user shop --add-config SCRAM-SHA-512=[iterations=8192,password=the-secret]
            AclCommand SERVER --add PRODUCER
            AclCommand SERVER --add --allow-principal User:billing --consumer --topic orders --group billing
            AclCommand SERVER --remove --force PRODUCER
            AclCommand SERVER --list
            """.replace("PRODUCER", producer)
                .replace("SERVER", "--bootstrap-server " + login.get(0) + " --command-config " + config);

        String output = ClientProcesses.output(ClientProcesses.java(
                ClientProcesses.CLASS_PATH,
                ToolScript.class.getName(),
                script.lines().toList()));

        assertThat(output).contains("Completed updating config for user shop");
        assertThat(output.substring(output.lastIndexOf("--list")))
                .contains("name=orders", "name=billing", "User:billing, host=*, operation=READ", "operation=DESCRIBE")
                .doesNotContain("User:shop");
    }
}
