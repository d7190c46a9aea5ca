package io.ternmq.testserver;

import java.util.List;

/**
 * Loads the protocol tables of the application's Kafka client on another core while the server starts. Their hundreds of
 * classes are much of the time that a first producer takes.
 */
final class KafkaClientPreloader {
    private static final List<String> CLASSES = List.of(
            "org.apache.kafka.common.protocol.ApiKeys",
            "org.apache.kafka.common.protocol.Errors",
            "org.apache.kafka.clients.producer.ProducerConfig",
            "org.apache.kafka.clients.consumer.ConsumerConfig");

    private final Thread thread = new Thread(KafkaClientPreloader::load, "tern-test-preloader");

    KafkaClientPreloader() {
        thread.start();
    }

    /** Waits for the thread, because initializing the same classes from two threads can deadlock. */
    void await() {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void load() {
        try {
            for (String name : CLASSES) {
                Class.forName(name, true, Thread.currentThread().getContextClassLoader());
            }
        } catch (ClassNotFoundException absent) {
            // The application uses another client.
        }
    }
}
