package io.ternmq.server.settings;

import io.ternmq.admin.text.TextFile;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.registry.RegistryAccess;
import io.ternmq.registry.RegistryKey;
import io.ternmq.registry.ServiceAddress;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings that are stored in a registry as the text of a properties file. The data directory keeps the last good copy:
 * the text of the last successful start, plus later changes to live settings. The server starts from that copy if the
 * registry is unusable. Thread-safe.
 */
final class RegistrySettings {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrySettings.class);

    private static final int CHARS_MAX = 256 * 1024;

    private final ServiceAddress address;
    private final RegistryAccess access;
    private final Path copy;
    /** Merges the registry's text with the other sources. The arguments are the text and its source name. */
    private final BiFunction<String, String, ServerConfig> merge;

    private String accepted = "";
    private boolean isFromCopy;
    /** The registry's text at the time the server started; null until it has started. */
    private @Nullable String proven;

    private @Nullable RegistryKey key;

    private RegistrySettings(String url, ServerConfig local, BiFunction<String, String, ServerConfig> merge) {
        try {
            this.address = ServiceAddress.parseKey(url);
            this.access = RegistryAccess.read(RegistrationPlan.accessOptions(local));
            address.check(access);
        } catch (IllegalArgumentException invalid) {
            throw new SettingException("--config: " + invalid.getMessage());
        }
        this.copy = DataDirectory.settingsCopy(Path.of(local.get(ServerSetting.DATA_DIR)));
        this.merge = merge;
    }

    /**
     * Reads the settings from the registry, or else from the last good copy. Writes nothing.
     *
     * @param local the settings of the other sources, which give the data directory and the access to the registry
     * @throws SettingException if neither is usable
     */
    static ServerConfig load(String url, ServerConfig local, BiFunction<String, String, ServerConfig> merge) {
        var settings = new RegistrySettings(url, local, merge);
        return settings.load().withRegistry(settings);
    }

    private synchronized ServerConfig load() {
        try {
            return accept(RegistryKey.read(address, access), address.toString());
        } catch (IOException | SettingException unusable) {
            ServerConfig config = accept(readCopy(unusable), address + " (last good copy)");
            isFromCopy = true;
            LOG.warn(
                    "The settings at {} cannot be used, starting with the last good copy in {}: {}",
                    address,
                    copy,
                    unusable.getMessage());
            return config;
        }
    }

    private String readCopy(Exception cause) {
        String problem;
        try {
            String text = TextFile.read(copy);
            if (text.startsWith(header())) {
                return text.substring(header().length());
            }
            problem = "it is of another address";
        } catch (IOException unreadable) {
            problem = String.valueOf(unreadable.getMessage());
        }
        throw new SettingException("--config: " + address + " cannot be used: " + cause.getMessage()
                + "; nor can the last good copy, " + copy + ": " + problem);
    }

    private String header() {
        return "# The last good copy of " + address + "\n";
    }

    /** @throws SettingException if a server could not start with this text, which is then rejected as a whole */
    private ServerConfig accept(String text, String source) {
        if (text.length() > CHARS_MAX) {
            throw new SettingException(text.length() + " characters (expected: at most " + CHARS_MAX + ")");
        }
        ServerConfig config = merge.apply(text, source);
        var unusedPlan = ShardPlan.of(0, config);
        var unusedBackups = EngineSettings.backups(config);
        var unusedRegistration = RegistrationPlan.of(config);
        if (!config.get(ServerSetting.STORE_URL).isEmpty()) {
            StorePlan.rejectInapplicable(config);
        }
        accepted = text;
        return config;
    }

    /**
     * Saves the last good copy, and watches for changes until {@link #close}. Call once the server has started, because
     * only then is the text known to be good and the data directory locked.
     *
     * @param listener receives the settings of all sources after each accepted change
     */
    synchronized void follow(ServerConfig started, Consumer<ServerConfig> listener) {
        proven = accepted;
        save(false);
        key = RegistryKey.follow(address, access, text -> onChange(text, started, listener));
    }

    private synchronized void onChange(String text, ServerConfig started, Consumer<ServerConfig> listener) {
        if (key == null) {
            return;
        }
        boolean isNew = !text.equals(accepted);
        ServerConfig changed;
        try {
            changed = accept(text, address.toString());
        } catch (SettingException invalid) {
            LOG.error("Rejected all changed settings at {}: {}", address, invalid.getMessage());
            return;
        }
        List<String> pending = ServerSetting.all().stream()
                .filter(setting -> !ServerSetting.live().contains(setting))
                .filter(setting -> !changed.get(setting).equals(started.get(setting)))
                .<String>map(Setting::key)
                .toList();
        if (isNew) {
            save(!pending.isEmpty());
        }
        listener.accept(changed);
        if (!pending.isEmpty()) {
            LOG.warn("These settings at {} have changed, and take effect at the next start: {}", address, pending);
        }
    }

    /** Returns advice on how to recover from a failed start; empty if the server has started. */
    synchronized Optional<String> recovery() {
        if (proven != null) {
            return Optional.empty();
        }
        return Optional.of("The settings came from " + address + (isFromCopy ? " (last good copy)" : "")
                + ". If one of them is the cause, correct it there or override it with --set"
                + (isFromCopy || !Files.exists(copy)
                        ? ""
                        : ", or start with the last good copy instead: --config " + copy));
    }

    /**
     * Returns the registry text that the server started with, updated with the current live settings. Without the
     * update, a restart could apply an older, shorter retention time and delete messages.
     */
    private String provenWithLiveChanges() throws IOException {
        Properties merged = SettingsReader.properties(Objects.requireNonNull(proven));
        Properties changed = SettingsReader.properties(accepted);
        for (Setting<?> setting : ServerSetting.live()) {
            merged.compute(setting.key(), (name, old) -> changed.get(name));
        }
        var text = new StringWriter();
        merged.store(text, null);
        return text.toString();
    }

    /**
     * Saves the last good copy. Only the owner may read the file, because {@code store.url} may hold a password.
     *
     * @param hasPending whether the accepted text has changes that take effect only at the next start
     */
    private void save(boolean hasPending) {
        try {
            AtomicFile.replace(copy, header() + (hasPending ? provenWithLiveChanges() : accepted));
        } catch (IOException e) {
            LOG.warn("Cannot save the last good copy of the settings in {}: {}", copy, e.toString());
        }
    }

    synchronized void close() {
        if (key != null) {
            key.close();
            key = null;
        }
    }
}
