package io.ternmq.mqtt.legacy;

import io.ternmq.mqtt.session.StoredFlight;
import io.ternmq.protocol.legacy.TextForm;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code LOW SENT_TO DONE,DONE,… RECEIVED,RECEIVED,…} */
public final class StoredFlightText implements TextForm<StoredFlight> {
    @Override
    public String format(StoredFlight value) {
        return value.low() + " " + value.sentTo() + " " + list(value.done()) + " " + list(value.received());
    }

    @Override
    public StoredFlight parse(List<String> names, String text) {

        String[] fields = text.split(" ", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException("flight: '" + text + "' (expected: four fields)");
        }
        return new StoredFlight(
                Long.parseLong(fields[0]), Long.parseLong(fields[1]), numbers(fields[2]), numbers(fields[3]), 0);
    }

    private static String list(List<Long> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Long> numbers(String list) {
        return list.isEmpty()
                ? List.of()
                : Stream.of(list.split(",", -1)).map(Long::valueOf).toList();
    }
}
