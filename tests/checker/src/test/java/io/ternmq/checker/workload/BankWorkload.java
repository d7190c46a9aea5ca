package io.ternmq.checker.workload;

import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Transfer;
import io.ternmq.checker.history.Type;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/**
 * An instance of a Kafka Streams application that splits each transfer into a debit and a credit, repartitions them by
 * account, and writes each new balance to the ledger. Its store is in memory, so a task that moves or fails restores
 * the balances from the changelog.
 */
final class BankWorkload {
    private static final String STORE = "balances";
    private static final int ACCOUNT_PARTITIONS = 3;

    private final Actor actor;

    BankWorkload(Actor actor) {
        this.actor = actor;
    }

    void start(KafkaClient kafka) {
        Map<String, Object> settings = kafka.settings(Map.of(
                "application.id",
                "bank",
                "processing.guarantee",
                StreamsConfig.EXACTLY_ONCE_V2,
                "commit.interval.ms",
                500,
                "repartition.purge.interval.ms",
                10_000,
                "session.timeout.ms",
                6_000,
                "heartbeat.interval.ms",
                1_000,
                "max.poll.interval.ms",
                15_000,
                "enable.metrics.push",
                false,
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        var streams = new KafkaStreams(topology(), new StreamsConfig(settings));
        streams.setUncaughtExceptionHandler(failure -> {
            // Streams logs the failure and then ends the thread with it, which must not end the application.
            Thread.currentThread().setUncaughtExceptionHandler((thread, logged) -> {});
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.start();
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(STORE), Serdes.String(), Serdes.Long()));
        builder.<String, String>stream(Topics.TRANSFERS)
                .mapValues(body -> Payload.of(body).id())
                .flatMap((key, id) -> Transfer.of(id).accounts().stream()
                        .map(account -> KeyValue.pair(account, id))
                        .toList())
                .repartition(Repartitioned.<String, String>as("accounts").withNumberOfPartitions(ACCOUNT_PARTITIONS))
                .processValues(PostingProcessor::new, STORE)
                .to(Topics.LEDGER);
        return builder.build();
    }

    /** Returns the body of the ledger's record. Its id is new in each attempt, and leads the rules to the balance. */
    private synchronized String recordPosting(String transfer, String account, long balance) {
        Payload payload = actor.payload(Payload.Plan.SUCCEED);
        Operation.Builder posting = actor.operation(Type.POSTING)
                .topic(Topics.LEDGER)
                .id(payload.id())
                .fields(Map.of(Field.INPUT, transfer, Field.KEY, account))
                .value(balance)
                .detail(transfer + " " + account);
        actor.recorder().record(posting, Outcome.UNKNOWN, Time.nowMicros());
        return payload.body();
    }

    private final class PostingProcessor extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            KeyValueStore<String, Long> balances = context().getStateStore(STORE);
            String account = record.key();
            long balance = Objects.requireNonNullElse(balances.get(account), Transfer.OPENING_BALANCE)
                    + Transfer.of(record.value()).changeOf(account);
            balances.put(account, balance);
            context().forward(record.withValue(recordPosting(record.value(), account, balance)));
        }
    }
}
