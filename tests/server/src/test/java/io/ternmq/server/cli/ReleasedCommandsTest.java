package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.server.settings.ServerSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scripts and settings that were written for a release keep working. {@code tests/pin-release} extends the lists. */
class ReleasedCommandsTest {

    private static final Path RELEASED = Path.of("src", "test", "resources", "released");

    /** An option in a help text: perhaps a short form, then the long one, then perhaps what the value is called. */
    private static final Pattern OPTION =
            Pattern.compile("^ +(?:-\\w, +)?(--[a-z-]+)(=\\S+| [A-Z]\\S*)?(?=[ ,]|$)", Pattern.MULTILINE);

    private final CommandRun tern = new CommandRun();

    @Test
    void everyCommandHasTheOptionsThatItHad() throws IOException {
        List<String> released = Files.readAllLines(RELEASED.resolve("commands.txt"));
        Set<String> current = new HashSet<>();
        released.stream()
                .map(option -> option.substring(0, option.lastIndexOf(' ')))
                .distinct()
                .forEach(command -> current.addAll(optionsOf(command)));
        assertThat(current).containsAll(released);
    }

    /** @return such as {@code tern pub --count=VALUE} */
    private List<String> optionsOf(String command) {
        String[] words = command.split(" ");
        words = Stream.concat(Stream.of(words).skip(1), Stream.of("--help")).toArray(String[]::new);
        tern.run(words);
        Matcher options = OPTION.matcher(tern.out());
        return options.results()
                .map(option -> command + " " + option.group(1) + (option.group(2) == null ? "" : "=VALUE"))
                .toList();
    }

    @Test
    void everySettingHasTheNameAndTheDefaultThatItHad() throws IOException {
        List<String> current = ServerSetting.all().stream()
                .map(setting -> setting.key() + "=" + setting.defaultText())
                .toList();
        // In every release, new data starts at that release's newest level.
        List<String> released = Files.readAllLines(RELEASED.resolve("settings.txt")).stream()
                .map(line -> line.startsWith("feature.level=") ? "feature.level=" + FeatureLevel.NEWEST.number() : line)
                .map(line ->
                        line.replaceFirst("^(mqtt.session-(expiry|messages)-max)=.*", "$1=0")) // they lost messages
                .toList();
        assertThat(current).containsAll(released);
    }
}
