package io.ternmq.bench.matrix;

import io.ternmq.bench.mqtt.SessionClient;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/** MQTT with QoS 1. The consumer is a persistent session, which is offline during the sends. */
record MqttColumn(SessionClient client, boolean isPeer) implements Column {
    @Override
    public Set<Row> rows() {
        Set<Row> rows = EnumSet.of(Row.PLAIN, Row.LARGE, Row.ORDERED, Row.FILTERED);
        rows.addAll(isPeer ? Set.of() : Set.of(Row.DELAYED));
        return rows;
    }

    @Override
    public long delayMs() {
        return 1_000;
    }

    @Override
    public void create(Sample sample) throws IOException {
        client.subscribe(
                sample.topic(), sample.topic() + "/" + (sample.row() == Row.FILTERED ? Sample.WANTED_TAG : "#"));
    }

    @Override
    public void send(Sample sample) throws IOException {
        String prefix =
                (sample.delayMs() > 0 ? "$delayed/" + sample.delayMs() / 1_000 + "/" : "") + sample.topic() + "/";
        for (int number = sample.from(); number < sample.to(); number++) {
            String level = Objects.requireNonNullElse(sample.key(number), Objects.toString(sample.tag(number), "all"));
            client.publish(prefix + level, sample.body(number), sample.window());
        }
        client.awaitAcknowledgements();
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws IOException {
        return client.resume(sample.topic(), deliveries::add, deliveries::isOver);
    }
}
