package io.ternmq.server.settings;

import io.ternmq.cli.text.ValueType;
import io.ternmq.protocol.mqtt.TopicFilter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Comma-separated MQTT topic filters. */
final class TopicFiltersType implements ValueType<List<TopicFilter>> {
    private static final int COUNT_MAX = 100;

    @Override
    public Optional<List<TopicFilter>> parse(String text) {
        List<String> filters = text.isBlank()
                ? List.of()
                : Stream.of(text.split(",", -1)).map(String::strip).distinct().toList();
        boolean isValid = filters.size() <= COUNT_MAX
                && filters.stream()
                        .allMatch(filter ->
                                TopicFilter.validate(filter) == null && filter.charAt(0) != TopicFilter.SYSTEM_PREFIX);
        return isValid ? Optional.of(filters.stream().map(TopicFilter::of).toList()) : Optional.empty();
    }

    @Override
    public String expectation() {
        return "up to " + COUNT_MAX + " MQTT topic filters, comma-separated";
    }
}
