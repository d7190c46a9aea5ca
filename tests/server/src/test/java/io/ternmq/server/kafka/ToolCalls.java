package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.kafka.api.DescribeGroupsApi;
import io.ternmq.kafka.api.ListGroupsApi;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** The calls of UIs, exporters and Terraform's provider, with the answers for one topic and a group of the same name. */
record ToolCalls(KafkaSetup setup, Admin admin, String name) {
    private static final int RECORDS = 10;
    private static final int RECORD_BYTES = 10_000;

    /** Creates three partitions, of which only the second has records. */
    void prepare() throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 3, (short) 1).configs(Map.of("retention.ms", "86400000"))))
                .all()
                .get();
        try (var producer = setup.producer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(name, 1, null, new byte[RECORD_BYTES]));
            }
        }
        admin.alterConsumerGroupOffsets(name, Map.of(filled(), new OffsetAndMetadata(4)))
                .all()
                .get();
    }

    /** @param calls separated by blanks */
    void run(String calls) throws Exception {
        for (String call : calls.split(" ", -1)) {
            switch (call) {
                case "cluster" ->
                    assertThat(brokers())
                            .contains(admin.describeCluster().controller().get().id());
                case "topics" ->
                    assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                                    .names()
                                    .get())
                            .contains(name);
                case "replicas" -> assertThat(replicas()).containsExactlyInAnyOrderElementsOf(brokers());
                case "topic-configs" ->
                    assertThat(config(ConfigResource.Type.TOPIC, name, "retention.ms"))
                            .isEqualTo("86400000");
                case "broker-configs" ->
                    assertThat(config(
                                    ConfigResource.Type.BROKER,
                                    brokers().get(0).toString(),
                                    "inter.broker.protocol.version"))
                            .isEqualTo("3.9");
                case "offsets" ->
                    assertThat(admin.listOffsets(Map.of(filled(), OffsetSpec.latest()))
                                    .partitionResult(filled())
                                    .get()
                                    .offset())
                            .isEqualTo(RECORDS);
                case "features" ->
                    assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                            .containsKeys("group.version", "share.version");
                case "quotas" ->
                    assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                                    .entities()
                                    .get())
                            .isEmpty();
                case "reassignments" ->
                    assertThat(admin.listPartitionReassignments(Set.of(filled()))
                                    .reassignments()
                                    .get())
                            .isEmpty();
                case "groups" -> groups();
                case "groups-v0" -> groupsInOldestVersions();
                case "log-dirs" -> logDirs();
                case "quorum" -> quorum();
                case "reassign" -> reassign();
                default -> throw new IllegalArgumentException(call);
            }
        }
    }

    private TopicPartition filled() {
        return new TopicPartition(name, 1);
    }

    private List<Integer> brokers() throws Exception {
        return admin.describeCluster().nodes().get().stream().map(Node::id).toList();
    }

    private List<Integer> replicas() throws Exception {
        return admin
                .describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name)
                .partitions()
                .get(1)
                .replicas()
                .stream()
                .map(Node::id)
                .toList();
    }

    private String config(ConfigResource.Type type, String resourceName, String key) throws Exception {
        var resource = new ConfigResource(type, resourceName);
        var options = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
        return admin.describeConfigs(List.of(resource), options)
                .all()
                .get()
                .get(resource)
                .get(key)
                .value();
    }

    private void groups() throws Exception {
        assertThat(admin.listGroups().all().get()).map(GroupListing::groupId).containsOnlyOnce(name);
        assertThat(admin.describeConsumerGroups(List.of(name))
                        .all()
                        .get()
                        .get(name)
                        .groupState())
                .hasToString("Empty");
        assertThat(admin.listConsumerGroupOffsets(name)
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(Map.of(filled(), new OffsetAndMetadata(4)));
    }

    /** kafka_exporter describes groups at the broker that lists them, without finding their coordinator. */
    private void groupsInOldestVersions() throws Exception {
        try (var client =
                new WireClient(admin.describeCluster().controller().get().port())) {
            assertThat(client.call(ListGroupsApi.API, 0, new ListGroupsApi.Request(List.of(), List.of()))
                            .groups())
                    .map(ListGroupsApi.Group::groupId)
                    .contains(name);
            assertThat(client.call(DescribeGroupsApi.API, 0, new DescribeGroupsApi.Request(List.of(name), false))
                            .groups())
                    .map(DescribeGroupsApi.Group::groupState)
                    .containsExactly("Empty");
        }
    }

    private void logDirs() throws Exception {
        var byBroker = admin.describeLogDirs(brokers()).allDescriptions().get();
        assertThat(byBroker).hasSameSizeAs(setup.kafkaPorts());
        byBroker.values()
                .forEach(directories -> assertThat(directories).hasSize(1).allSatisfy((path, directory) -> {
                    assertThat(Path.of(path)).isDirectory();
                    assertThat(directory.usableBytes().orElseThrow())
                            .isBetween(1L, directory.totalBytes().orElseThrow());
                    assertThat(directory
                                    .replicaInfos()
                                    .get(new TopicPartition(name, 2))
                                    .size())
                            .isZero();
                    assertThat(directory.replicaInfos().get(filled()).size() / RECORDS)
                            .isBetween((long) RECORD_BYTES, RECORD_BYTES + 500L);
                }));
    }

    private void quorum() throws Exception {
        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        assertThat(quorum.leaderId())
                .isEqualTo(admin.describeCluster().controller().get().id());
        assertThat(quorum.voters())
                .map(QuorumInfo.ReplicaState::replicaId)
                .containsExactlyInAnyOrderElementsOf(brokers());
        assertThat(quorum.voters()).anyMatch(voter -> voter.logEndOffset() >= quorum.highWatermark());
        assertThat(quorum.highWatermark() > 0 && quorum.leaderEpoch() > 0)
                .isEqualTo(setup.kafkaPorts().size() > 1);
    }

    private void reassign() throws Exception {
        alter(Optional.of(new NewPartitionReassignment(replicas())));
        assertThatThrownBy(() -> alter(Optional.of(new NewPartitionReassignment(List.of(7, 8)))))
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
                .hasMessageContaining("replicas: [7, 8]");
        assertThatThrownBy(() -> alter(Optional.empty())).hasCauseInstanceOf(NoReassignmentInProgressException.class);
    }

    private void alter(Optional<NewPartitionReassignment> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(filled(), replicas)).all().get();
    }
}
