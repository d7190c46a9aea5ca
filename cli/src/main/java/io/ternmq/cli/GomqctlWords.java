package io.ternmq.cli;

import io.ternmq.admin.text.DurationText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Accepts command lines written for GoMQ's command-line tool, in which the options come before the command: {@code
 * --topic A --connect HOST:PORT pub hello}.
 */
final class GomqctlWords {
    private static final Set<String> OPTIONS =
            Set.of("--topic", "--connect", "--qos", "--retain", "--credentials", "--trust", "--token", "--timeout");

    private GomqctlWords() {}

    /** Converts a GoMQ-style command line (options first) to TernMQ's syntax. Returns other command lines unchanged. */
    static List<String> translate(List<String> words) {
        Map<String, String> options = new LinkedHashMap<>();
        int at = 0;
        while (at + 1 < words.size() && OPTIONS.contains(words.get(at).split("=", 2)[0])) {
            String[] option = words.get(at++).split("=", 2);
            options.put(option[0], option.length == 2 ? option[1] : words.get(at++));
        }
        if (options.isEmpty()
                || at == words.size()
                || !List.of("pub", "sub", "list", "version").contains(words.get(at))) {
            return words;
        }
        String command = words.get(at++);
        List<String> translated = new ArrayList<>(List.of(command));
        String topic = options.remove("--topic");
        String qos = options.remove("--qos");
        String retain = options.remove("--retain");
        if (command.equals("version")) {
            translated.addAll(words.subList(at, words.size()));
            return translated;
        }
        int end = at;
        while (end < words.size() && !words.get(end).startsWith("--")) {
            end++;
        }
        List<String> arguments = words.subList(at, end);
        if (topic != null && !(command.equals("list") && !arguments.isEmpty())) {
            translated.add(topic);
        }
        if (command.equals("pub") && topic != null && !arguments.isEmpty()) {
            translated.add("--body=" + String.join(" ", arguments));
        } else {
            translated.addAll(arguments);
        }
        // Use MQTT only if the arguments need it, because MQTT may be disabled on a server without users. GoMQ's
        // defaults (QoS 0, not retained) do not need it.
        boolean retains = retain != null && !retain.equals("0");
        if (!command.equals("list")
                && (retains || (qos != null && !qos.equals("0")) || (topic != null && topic.contains("/")))) {
            translated.add("--qos=" + (qos == null ? "0" : qos));
            if (retains) {
                translated.add("1".equals(retain) ? "--retain" : "--retain=" + retain);
            }
        }
        options.computeIfPresent("--timeout", (_, value) -> DurationText.lacksUnit(value) ? value + "s" : value);
        options.forEach((name, value) -> translated.addAll(List.of(name, value)));
        translated.addAll(words.subList(end, words.size()));
        return translated;
    }
}
