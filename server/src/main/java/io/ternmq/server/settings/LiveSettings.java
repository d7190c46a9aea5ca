package io.ternmq.server.settings;

import io.ternmq.admin.SettingAdmin;
import io.ternmq.admin.SettingAdmin.SettingView;
import io.ternmq.admin.text.DurationText;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.state.ConfiguredRetention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current settings of a node: its configuration, overridden by the settings stored in the metadata shard's log.
 * Only {@linkplain ServerSetting#live live settings} ever change. Thread-safe.
 */
public final class LiveSettings {
    private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);

    /** How often a cluster node looks for changes in its copy of the metadata shard. */
    private static final long POLL_MS = 500;

    /** The source of a retention time that is stored with the data. */
    private static final String DATA = "an earlier configuration, stored with the data";

    private final boolean hasLog;
    private final List<Consumer<LiveLimits>> listeners = new ArrayList<>();
    private ServerConfig configured;
    private volatile @Nullable RegistrySettings registry;
    private Map<Setting<?>, String> stored = Map.of();
    private OptionalLong storedRetentionMs = OptionalLong.empty();
    private boolean isLoaded;
    private volatile ServerConfig withoutChanges;
    private volatile ServerConfig current;
    private volatile LiveLimits limits;

    /** @param hasLog false for a queue in a database, which stores no settings */
    public LiveSettings(ServerConfig configured, boolean hasLog) {
        this.hasLog = hasLog;
        this.configured = configured;
        this.withoutChanges = configured;
        this.current = configured;
        this.limits = LiveLimits.of(configured, false);
        if (configured.isSet(ServerSetting.LOGGING_LEVEL)) {
            LogLevel.apply(configured);
        }
    }

    static StateKey<String> storedKey(Setting<?> setting) {
        return ConfiguredRetention.SETTINGS.key(setting.key());
    }

    public ServerConfig current() {
        return current;
    }

    public LiveLimits limits() {
        return limits;
    }

    /**
     * Calls the listener with the current limits, and again after each change. The listener must not block.
     *
     * @return an action that unsubscribes the listener
     */
    public synchronized Runnable subscribe(Consumer<LiveLimits> listener) {
        listener.accept(limits);
        listeners.add(listener);
        return () -> unsubscribe(listener);
    }

    private synchronized void unsubscribe(Consumer<LiveLimits> listener) {
        listeners.remove(listener);
    }

    /** Keeps a cluster node up to date with changes made on other nodes, until the node is closed. */
    public void follow(Node node) {
        node.internalCaller().callerLoop().later(POLL_MS, () -> {
            follow(node);
            refresh(node.router().metadata());
        });
    }

    /** Loads the stored settings if this node's copy of the metadata shard is current. */
    public void refresh(ShardHandle metadata) {
        if (metadata.isCatalogCurrent()) {
            try {
                load(metadata.catalog().table());
            } catch (RejectedException starting) {
                LOG.debug("The stored settings are not known yet: {}", starting.getMessage());
            }
        }
    }

    /** @param table the metadata shard's committed state */
    public synchronized void load(StateTable table) {
        Map<Setting<?>, String> found = new HashMap<>();
        for (Setting<?> setting : ServerSetting.live()) {
            found.compute(setting, (same, absent) -> table.get(storedKey(setting)));
        }
        OptionalLong retentionMs = ConfiguredRetention.timeMs(table);
        if (!isLoaded || !found.equals(stored) || !retentionMs.equals(storedRetentionMs)) {
            stored = found;
            storedRetentionMs = retentionMs;
            update(true);
        }
    }

    /**
     * Watches the registry that the settings came from, if any. Call once the server has started.
     *
     * @param started the settings that the server started with
     */
    public void followRegistry(ServerConfig started) {
        RegistrySettings source = started.registry();
        if (source != null) {
            registry = source;
            source.follow(started, this::reconfigure);
        }
    }

    public void close() {
        RegistrySettings source = registry;
        if (source != null) {
            source.close();
        }
    }

    /** Adopts the live settings of a changed configuration. */
    private synchronized void reconfigure(ServerConfig changed) {
        configured = configured.withValuesOf(changed, ServerSetting.live());
        update(isLoaded);
    }

    /** Returns the configured retention time; empty if none is set. */
    public synchronized OptionalLong retentionToStore() {
        Setting<Long> time = ServerSetting.RETENTION_TIME;
        return configured.isSet(time) ? OptionalLong.of(configured.get(time)) : OptionalLong.empty();
    }

    private ServerConfig withStoredRetention(ServerConfig config) {
        Setting<Long> time = ServerSetting.RETENTION_TIME;
        if (config.isSet(time) || storedRetentionMs.isEmpty()) {
            return config;
        }
        // An embedded queue accepts a wider range.
        long timeMs = Math.max(1_000, Math.min(storedRetentionMs.getAsLong(), ServerSetting.TEN_YEARS_MS));
        String text = time.type().portable(DurationText.format(timeMs));
        return config.withValuesOf(new SettingsReader().value(time, text, DATA).settings(), List.of(time));
    }

    private void update(boolean isNowLoaded) {
        ServerConfig before = current;
        withoutChanges = withStoredRetention(configured);
        ServerConfig after = withoutChanges;
        for (Map.Entry<Setting<?>, String> entry : stored.entrySet()) {
            try {
                String text = entry.getKey().type().portable(entry.getValue());
                var reader = new SettingsReader().value(entry.getKey(), text, SettingAdmin.LIVE);
                after = after.withValuesOf(reader.settings(), List.of(entry.getKey()));
            } catch (SettingException ofAnotherVersion) {
                LOG.warn("Ignoring a stored setting: {}", ofAnotherVersion.getMessage());
            }
        }
        current = after;
        isLoaded = isNowLoaded;
        limits = LiveLimits.of(after, isNowLoaded);
        for (Setting<?> setting : ServerSetting.live()) {
            ServerConfig.RawValue value = after.rawValue(setting);
            if (!value.text().equals(before.rawValue(setting).text())) {
                LOG.info("Setting {} is now {} (source: {})", setting.key(), value.text(), value.source());
            }
        }
        if (!after.rawValue(ServerSetting.LOGGING_LEVEL).equals(before.rawValue(ServerSetting.LOGGING_LEVEL))) {
            LogLevel.apply(after);
        }
        listeners.forEach(listener -> listener.accept(limits));
    }

    List<SettingView> views() {
        return ServerSetting.all().stream().map(this::view).toList();
    }

    SettingView view(Setting<?> setting) {
        ServerConfig config = current;
        ServerConfig.RawValue value = config.rawValue(setting);
        return new SettingView(
                setting.key(),
                value.text(),
                value.source(),
                setting.doc(),
                setting.type().expectation(),
                hasLog && ServerSetting.live().contains(setting),
                null,
                value.source().equals(SettingAdmin.LIVE)
                        ? withoutChanges.rawValue(setting).text()
                        : null,
                null);
    }
}
