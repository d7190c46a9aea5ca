package io.ternmq.kafka.admin;

import io.ternmq.kafka.api.AlterConfigsApi;
import io.ternmq.kafka.api.CreatePartitionsApi;
import io.ternmq.kafka.api.CreateTopicsApi;
import io.ternmq.kafka.api.DeleteRecordsApi;
import io.ternmq.kafka.api.DeleteTopicsApi;
import io.ternmq.kafka.api.DescribeClusterApi;
import io.ternmq.kafka.api.DescribeConfigsApi;
import io.ternmq.kafka.api.IncrementalAlterConfigsApi;
import io.ternmq.kafka.api.ListConfigResourcesApi;
import io.ternmq.kafka.connection.ApiTable;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.admin.AdminEntry;
import java.util.List;

/** Connects the administration APIs to their handlers. */
public final class AdminApis {
    private AdminApis() {}

    public static void addTo(
            ApiTable table,
            AdminEntry admin,
            KafkaTopics topics,
            KafkaBrokers brokers,
            int newTopicPartitions,
            int bodyBytesMax) {
        var runner = new PartRunner(admin);
        var brokerConfigs = new BrokerConfigs(admin, brokers, newTopicPartitions, bodyBytesMax);
        var topicConfigs = new TopicConfigs(brokerConfigs, topics);
        var configs = new ConfigsHandler(runner, List.of(topicConfigs, brokerConfigs, new GroupConfigs(admin)));
        var changes = new TopicsHandler(runner, topics);
        table.add(CreateTopicsApi.API, new CreateTopicsHandler(runner, topics, topicConfigs, newTopicPartitions));
        table.add(DeleteTopicsApi.API, changes::delete);
        table.add(CreatePartitionsApi.API, changes::createPartitions);
        table.add(DeleteRecordsApi.API, new DeleteRecordsHandler(runner, topics));
        table.add(DescribeConfigsApi.API, configs::describe);
        table.add(ListConfigResourcesApi.API, configs::list);
        table.add(AlterConfigsApi.API, configs::replace);
        table.add(IncrementalAlterConfigsApi.API, configs::alter);
        table.add(DescribeClusterApi.API, new DescribeClusterHandler(brokers));
    }
}
