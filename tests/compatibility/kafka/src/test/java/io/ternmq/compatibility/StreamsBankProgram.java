package io.ternmq.compatibility;

import java.util.List;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KStream;

/** Copies the topic {@code transfers}, whose values are {@code FROM TO AMOUNT}, and keeps the accounts' balances. */
final class StreamsBankProgram {
    private StreamsBankProgram() {}

    /** Takes the address, the key of a record in whose transaction it hangs, and the state directory. */
    public static void main(String[] arguments) {
        var builder = new StreamsBuilder();
        KStream<String, String> transfers = builder.stream("transfers");
        transfers.to("streams");
        transfers
                .flatMap((key, transfer) -> {
                    String[] fields = transfer.split(" ", -1);
                    return List.of(KeyValue.pair(fields[0], "-" + fields[2]), KeyValue.pair(fields[1], fields[2]));
                })
                .groupByKey()
                .reduce((balance, amount) -> Long.toString(Long.parseLong(balance) + Long.parseLong(amount)))
                .toStream()
                .to("balances");
        transfers
                .filter((key, transfer) -> key.equals(arguments[1]))
                .foreach((key, transfer) -> new Semaphore(0).acquireUninterruptibly());

        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("application.id", "streams");
        settings.put("group.instance.id", "streams");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("state.dir", arguments[2]);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        new KafkaStreams(builder.build(), settings).start();
    }
}
