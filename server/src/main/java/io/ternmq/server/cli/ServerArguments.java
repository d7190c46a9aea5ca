package io.ternmq.server.cli;

import io.ternmq.cli.terminal.UsageException;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.SettingsReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * The arguments of {@code tern server}. Parsed by hand, because an annotation-based library would add 200 ms to every
 * start.
 *
 * @param help whether only help was requested
 * @param check whether the settings are only to be validated
 */
record ServerArguments(boolean help, boolean check, boolean json, ServerConfig settings) {

    /**
     * Parses the arguments. Regardless of their order, flags override {@code --set}, and {@code --set} overrides
     * {@code --config}. The exception is {@code --port}: it always sets the broker port, but it sets the name server,
     * gRPC, HTTP, MQTT and Kafka ports only if they are not given with {@code --set}.
     *
     * @throws UsageException for an unknown or incomplete flag
     * @throws SettingException for an invalid key or value
     */
    static ServerArguments parse(List<String> arguments) {
        var files = new SettingsReader();
        List<Runnable> sets = new ArrayList<>();
        Set<String> named = new HashSet<>();
        List<Runnable> flags = new ArrayList<>();
        boolean help = false;
        boolean json = false;
        boolean check = false;
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            int equals = argument.startsWith("--") ? argument.indexOf('=') : -1;
            String flag = equals < 0 ? argument : argument.substring(0, equals);
            if (flag.equals("--help") || flag.equals("-h")) {
                help = true;
                continue;
            }
            if (argument.equals("--json")) {
                json = true;
                continue;
            }
            if (argument.equals("--check")) {
                check = true;
                continue;
            }
            ServerFlag known = ServerFlag.find(flag);
            String value = equals < 0 ? next(rest, flag) : argument.substring(equals + 1);
            switch (known) {
                case CONFIG -> files.config(value);
                case SET -> {
                    sets.add(() -> set(files, value));
                    named.add(value.split("=", 2)[0].trim());
                }
                default ->
                    flags.add(() -> known.settings().stream()
                            .filter(key -> !known.isImplied(key) || !named.contains(key.key()))
                            .forEach(key -> files.value(key, known.value(key, value), flag)));
            }
        }
        sets.forEach(Runnable::run);
        flags.forEach(Runnable::run);
        return new ServerArguments(help, check, json, (help ? new SettingsReader() : files).settings());
    }

    private static String next(Iterator<String> rest, String flag) {
        if (!rest.hasNext()) {
            throw new UsageException(flag + ": '' (expected: a value)");
        }
        return rest.next();
    }

    private static void set(SettingsReader reader, String keyAndValue) {
        int equals = keyAndValue.indexOf('=');
        if (equals <= 0) {
            throw new UsageException("--set: '" + keyAndValue + "' (expected: key=value)");
        }
        reader.text(keyAndValue.substring(0, equals).trim(), keyAndValue.substring(equals + 1), "--set");
    }
}
