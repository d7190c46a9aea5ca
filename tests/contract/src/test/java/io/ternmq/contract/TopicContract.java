package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test an open instance, and its own topic and group. */
abstract class TopicContract {
    @TempDir
    Path folder;

    TernMQ mq;

    /** The same instance, without the retries of sends. */
    TernMQ shared;

    String topic = "";
    String group = "";
    private final int partitions;

    TopicContract(int partitions) {
        this.partitions = partitions;
    }

    /** Returns a builder for the instance under test. */
    abstract TernMQBuilder queue();

    @BeforeEach
    void open(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        group = "g-" + topic;
        shared = queue().open();
        mq = PatientSends.of(shared);
        mq.admin().putTopic(topic, partitions);
    }

    /** For tests of one sequence of messages, which several shards would divide. */
    void useOnePartition() {
        if (mq.admin().topic(topic).orElseThrow().partitions().size() > 1) {
            mq.admin().deleteTopic(topic);
            mq.admin().putTopicWithTotal(topic, 1, Map.of());
        }
    }

    @AfterEach
    void close() {
        if (mq != null) { // null if the database is not installed
            mq.close();
        }
    }
}
