package io.ternmq.server.cli;

import io.ternmq.backup.standby.PendingFence;
import io.ternmq.cli.command.CommandContext;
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
import io.ternmq.server.settings.StandbyPlan;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** {@code tern server}: runs until the process receives a stop signal. */
final class ServerCommand {

    private final Console console;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private @Nullable ServerConfig settings;

    ServerCommand(Console console, EpochClock clock, NanoClock nanoClock) {
        this.nanoClock = nanoClock;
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
        fields.put("logins", result.logins());
        fields.put("warnings", result.warnings());
        console.out()
                .println(
                        parsed.json() ? JsonText.line(fields) : "The settings are valid, and start " + result.starts());
        if (!parsed.json() && !result.logins().isEmpty()) {
            console.out().println(result.logins());
        }
        console.out().flush();
        return ExitStatus.OK;
    }

    private int serve(ServerArguments parsed) throws IOException {
        Path data = Path.of(parsed.settings().get(ServerSetting.DATA_DIR));
        if (!parsed.settings().get(ServerSetting.STANDBY_SOURCE).isEmpty()) {
            return serveStandby(parsed);
        }
        if (PendingFence.exists(data)) {
            throw new IOException(
                    data + ": its first site is not fenced yet. Start it with the same --standby as before; if"
                            + " that site is gone for good, delete " + PendingFence.file(data));
        }
        if (!parsed.settings().get(ServerSetting.STORE_URL).isEmpty()) {
            return StoreCommand.serve(parsed, console);
        }
        return ServerSetting.isInCluster(parsed.settings())
                ? NodeCommand.serve(parsed, console)
                : serveStandalone(parsed, () -> {});
    }

    private int serveStandby(ServerArguments parsed) throws IOException {
        var context = new CommandContext(console, clock, nanoClock, new ServerCommandParts());
        try (var run = new StandbyRun(StandbyPlan.of(parsed.settings()), context)) {
            try (var signal = new StopSignal()) {
                if (!run.follow(signal::isStopped, parsed.json()) || signal.isStopped()) {
                    return ExitStatus.OK;
                }
            }
            if (ServerSetting.isInCluster(parsed.settings())) {
                run.onServing(); // the node waits for the others
                return NodeCommand.serve(parsed, console);
            }
            return serveStandalone(parsed, run::onServing);
        }
    }

    private interface Listener {
        void onServing() throws IOException;
    }

    private int serveStandalone(ServerArguments parsed, Listener listener) throws IOException {
        try (var signal = new StopSignal()) {
            try {
                AdvertisedHostResolver.await(parsed.settings(), signal::isStopped);
            } catch (IOException e) {
                console.err().println("tern server: " + e.getMessage());
                return ExitStatus.OK;
            }
            serveUntil(signal, parsed, listener);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return ExitStatus.OK;
    }

    private void serveUntil(StopSignal signal, ServerArguments parsed, Listener listener)
            throws IOException, InterruptedException {
        try (TernServer server = TernServer.start(parsed.settings())) {
            var serverBanner = new ServerBanner(server);
            console.out().println(parsed.json() ? serverBanner.json() : serverBanner.text());
            console.out().flush();
            listener.onServing();
            signal.await();
            console.err().println("tern server: stopping");
        }
    }
}
