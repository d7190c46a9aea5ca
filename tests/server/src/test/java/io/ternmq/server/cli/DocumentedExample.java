package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.ManualSection;
import io.ternmq.server.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the commands of a page's example. To save time, {@code tern} runs in this process. */
public final class DocumentedExample {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    private DocumentedExample() {}

    /**
     * Asserts that the commands print the documented lines. Only a command with the comment
     * {@code # rejected} may fail, and it must.
     *
     * @param server the address for commands that name none
     * @param replacements this test's addresses and files, by those of the page
     */
    public static void run(String page, String server, Map<String, String> replacements)
            throws IOException, InterruptedException {
        run(ManualSection.read(page, "Example"), server, replacements);
    }

    static void run(ManualSection example, String server, Map<String, String> replacements)
            throws IOException, InterruptedException {
        String script = example.first("bash");
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            script = script.replace(replacement.getKey(), replacement.getValue());
        }
        var output = new StringBuilder();
        for (String line : script.lines().toList()) {
            output.append(line.startsWith("curl ") ? curl(line) : tern(line, server));
        }
        assertThat(output.toString()).containsPattern(example.outputPattern());
    }

    private static String tern(String line, String server) {
        assertThat(line).startsWith("./tern ");
        boolean hasAddress = line.contains("--connect") || line.startsWith("./tern copy");
        Stream<String> words = WORD.matcher(line.replaceFirst(" #.*", ""))
                .results()
                .skip(1)
                .map(word -> word.group(1) == null ? word.group() : word.group(1));
        Stream<String> address = hasAddress ? Stream.empty() : Stream.of("--connect", server);
        var tern = new CommandRun();
        int status = tern.run(Stream.concat(words, address).toArray(String[]::new));
        String output = tern.out() + tern.err();
        assertThat(status != 0).as("%s failed: %s", line, output).isEqualTo(line.endsWith("# rejected"));
        return output;
    }

    private static String curl(String line) throws IOException, InterruptedException {
        Programs.assumeInstalled("curl");
        var builder = new ProcessBuilder("bash", "-o", "pipefail", "-c", line).redirectErrorStream(true);
        builder.environment().put("no_proxy", "127.0.0.1");
        Process shell = builder.start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as("%s: %s", line, output).isZero();
        return output + "\n";
    }
}
