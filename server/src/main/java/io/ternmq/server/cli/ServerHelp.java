package io.ternmq.server.cli;

import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Setting;
import java.util.ArrayList;
import java.util.List;

final class ServerHelp {

    private static final int WIDTH = 100;
    private static final String INDENT = "      ";

    private ServerHelp() {}

    static String text() {
        List<String> lines = new ArrayList<>();
        lines.add("Usage: tern server [OPTIONS]");
        lines.add("Runs the message queue in this process until it is stopped (Ctrl-C, SIGTERM).");
        lines.add("");
        lines.add("Options:");
        for (ServerFlag flag : ServerFlag.values()) {
            lines.add(String.format("  %-18s %s", flag.flag() + " " + flag.valueName(), flag.doc()));
        }
        lines.add(String.format("  %-18s %s", "--check", "validate the settings against the data directory, and exit"));
        lines.add(
                String.format("  %-18s %s", "--json", "print the addresses and recovery summary as one line of JSON"));
        lines.add(String.format("  %-18s %s", "--help, -h", "show this help"));
        lines.add("");
        lines.add("Sizes may be written as 64MiB, 64mb or 67108864, durations as 90s, 1500ms or '3 days'.");
        lines.add("");
        lines.add("Settings, for --set and --config; flags override --set, which overrides the file:");
        for (Setting<?> setting : ServerSetting.all()) {
            String value = setting.defaultText().isEmpty() ? "(empty)" : setting.defaultText();
            lines.addAll(wrap("  ", setting.key() + " = " + value));
            lines.addAll(wrap(INDENT, setting.doc()));
            lines.addAll(wrap(INDENT, "Expected: " + setting.type().expectation() + "."));
        }
        lines.add("");
        lines.add("Exit codes: 0 stopped normally or valid, 1 failed, 2 invalid option or value");
        lines.add("");
        lines.add("Examples:");
        lines.add("  tern server");
        lines.add("  tern server --port 9876 --data /var/lib/tern --set flush.mode=async");
        lines.add("  tern server --host 0.0.0.0 --advertise mq.example.org --config tern.properties");
        lines.add("  tern server --store 'jdbc:postgresql://db/shop?user=shop&password=secret'");
        return String.join("\n", lines);
    }

    private static List<String> wrap(String firstIndent, String text) {
        List<String> lines = new ArrayList<>();
        var line = new StringBuilder(firstIndent);
        for (String word : text.split(" ", -1)) {
            if (line.length() + word.length() > WIDTH) {
                lines.add(line.toString().stripTrailing());
                line = new StringBuilder(INDENT);
            }
            line.append(word).append(' ');
        }
        lines.add(line.toString().stripTrailing());
        return lines;
    }
}
