package io.ternmq.server.cli;

import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.server.SettingsCheck;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.AdvertisedHostResolver;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** {@code tern server}: runs until the process receives a stop signal. */
final class ServerCommand {

    private final Console console;
    private final EpochClock clock;
    private @Nullable ServerConfig settings;

    ServerCommand(Console console, EpochClock clock) {
        this.clock = clock;
        this.console = console;
    }

    int run(List<String> arguments) {
        int status = parseAndServe(arguments);
        if (status != ExitStatus.OK && settings != null) {
            settings.recovery().ifPresent(console.err()::println);
        }
        return status;
    }

    private int parseAndServe(List<String> arguments) {
        try {
            ServerArguments parsed = ServerArguments.parse(arguments);
            settings = parsed.settings();
            if (parsed.help()) {
                console.out().println(ServerHelp.text());
                console.out().flush();
                return ExitStatus.OK;
            }
            return parsed.check() ? check(parsed) : serve(parsed);
        } catch (UsageException | SettingException invalid) {
            console.err().println("tern server: " + invalid.getMessage());
            console.err().println("Try 'tern server --help'.");
            return ExitStatus.USAGE;
        } catch (CannotListenException inUse) {
            console.err()
                    .println(
                            "tern server: " + inUse.getMessage()
                                    + "; choose another port with --port, or with --set broker.port=…, grpc.port=… or http.port=…");
            return ExitStatus.FAILED;
        } catch (IOException | LogOpenException unusable) {
            console.err().println("tern server: data directory: " + reason(unusable));
            return ExitStatus.FAILED;
        }
    }

    /**
     * Returns the reason to print for a failure. The message of some file system exceptions is only a path, so for
     * those the exception's class name is appended to say what went wrong.
     */
    private static String reason(Exception unusable) {
        boolean isBare = unusable instanceof FileSystemException file && file.getReason() == null;
        return unusable.getMessage() + (isBare ? ": " + unusable.getClass().getSimpleName() : "");
    }

    private int check(ServerArguments parsed) throws IOException {
        SettingsCheck result = SettingsCheck.run(parsed.settings(), Instant.ofEpochMilli(clock.time()));
        result.warnings().forEach(warning -> console.err().println("Warning: " + warning));
        console.err().flush();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("starts", result.starts());
        fields.put("warnings", result.warnings());
        console.out()
                .println(
                        parsed.json() ? JsonText.line(fields) : "The settings are valid, and start " + result.starts());
        console.out().flush();
        return ExitStatus.OK;
    }

    private int serve(ServerArguments parsed) throws IOException {
        if (!parsed.settings().get(ServerSetting.STORE_URL).isEmpty()) {
            return StoreCommand.serve(parsed, console);
        }
        return ServerSetting.isInCluster(parsed.settings())
                ? NodeCommand.serve(parsed, console)
                : serveStandalone(parsed);
    }

    private int serveStandalone(ServerArguments parsed) throws IOException {
        try (var signal = new StopSignal()) {
            try {
                AdvertisedHostResolver.await(parsed.settings(), signal::isStopped);
            } catch (IOException e) {
                console.err().println("tern server: " + e.getMessage());
                return ExitStatus.OK;
            }
            serveUntil(signal, parsed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return ExitStatus.OK;
    }

    private void serveUntil(StopSignal signal, ServerArguments parsed) throws IOException, InterruptedException {
        try (TernServer server = TernServer.start(parsed.settings())) {
            var serverBanner = new ServerBanner(server);
            console.out().println(parsed.json() ? serverBanner.json() : serverBanner.text());
            console.out().flush();
            signal.await();
            console.err().println("tern server: stopping");
        }
    }
}
