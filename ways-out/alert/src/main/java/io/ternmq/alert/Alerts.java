package io.ternmq.alert;

import io.ternmq.alert.AlertStore.Part;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.Delivery;
import io.ternmq.alert.channel.DeliveryException;
import io.ternmq.alert.channel.Notice;
import io.ternmq.alert.rule.ActiveAlerts;
import io.ternmq.alert.rule.Alert;
import io.ternmq.alert.rule.AlertRule;
import io.ternmq.alert.rule.Figures;
import io.ternmq.alert.rule.Finding;
import io.ternmq.alert.rule.Gauge;
import io.ternmq.alert.rule.Reading;
import io.ternmq.alert.rule.Watch;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.ShardAccess;
import io.ternmq.broker.schedule.Schedules;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates alert rules and sends notifications. Methods that change state block on the shard, so call them on admin
 * threads. Notifications are sent by dedicated threads, which exit when idle. Thread-safe.
 */
public final class Alerts implements AutoCloseable {
    /** The rule evaluation interval in milliseconds. Alerts of one evaluation are notified together. */
    public static final long EVERY_MS = 15_000;

    /** Maximum number of rules, of channels and of silences. */
    public static final int COUNT_MAX = 100;

    private static final int THREADS = 2;
    private static final int WAITING_MAX = 256;
    private static final long KEEP_THREADS_S = 30;
    private static final long STOP_MS_MAX = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(Alerts.class);

    private final String server;
    private final Schedules schedules;
    private final AlertStore store;
    private final Authentication authentication;
    private final EpochClock clock;
    private final Gauge gauge;
    private final Figures figures = new Figures();
    private final Delivery delivery;
    private final ThreadPoolExecutor threads;
    private final ActiveAlerts active = new ActiveAlerts();
    private final Map<String, AlertRule> rules = new TreeMap<>();
    private final Map<String, Messenger> messengers = new TreeMap<>();
    /** Channels that this node cannot decrypt yet. Their notifiers have no secrets. */
    private final Map<String, StoredChannel> sealed = new TreeMap<>();

    private final Map<String, Silence> silences = new TreeMap<>();
    private volatile Supplier<List<Reading>> otherShards = List::of;

    /**
     * Loads the stored configuration. The caller must invoke {@link #look} every {@link #EVERY_MS}.
     *
     * @param server the server name in notifications
     * @param schedules monitored for failures
     * @param folder the data directory
     */
    public Alerts(String server, Broker broker, Schedules schedules, Path folder) {
        this.server = server;
        this.schedules = schedules;
        this.store = new AlertStore(new ShardAccess(broker));
        this.authentication = broker.authentication();
        this.clock = broker.clock();
        this.gauge = new Gauge(server, broker, folder);
        this.delivery = new Delivery(clock);
        this.threads = new ThreadPoolExecutor(
                THREADS, THREADS, KEEP_THREADS_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), work -> {
                    Thread thread = new Thread(work, "tern-alert");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        AlertRule.defaults().forEach(rule -> rules.put(rule.name(), rule));
        rules.putAll(store.all(Part.RULE, AlertRule.class));
        silences.putAll(store.all(Part.SILENCE, Silence.class));
        Map<String, Told> told = store.all(Part.TOLD, Told.class);
        store.all(Part.CHANNEL, StoredChannel.class)
                .forEach((name, stored) -> restore(stored, told.getOrDefault(name, Told.NOTHING)));
    }

    private synchronized void restore(StoredChannel stored, Told told) {
        try {
            messengers.put(stored.name(), new Messenger(stored.withoutSecrets(), told));
        } catch (RefusedException invalid) {
            LOG.error("Ignoring invalid alert channel {}: {}", stored.name(), invalid.detail());
            return;
        }
        sealed.put(stored.name(), stored);
        told.alerts().forEach(entry -> active.restore(entry.alert(), clock.time()));
        String problem = unseal(stored.name());
        if (problem != null) {
            LOG.error("Alert channel {} cannot be decrypted: {}", stored.name(), problem);
        }
    }

    /**
     * Decrypts a channel if it is still sealed. Called before each use, so that a key file copied later takes effect.
     *
     * @return the reason if decryption fails, otherwise null
     */
    private synchronized @Nullable String unseal(String name) {
        StoredChannel stored = sealed.get(name);
        Messenger messenger = messengers.get(name);
        if (stored == null || messenger == null) {
            return null;
        }
        try {
            messengers.put(name, new Messenger(stored.unseal(authentication.records()), messenger.told()));
            sealed.remove(name);
            return null;
        } catch (RefusedException noKey) {
            messenger.report(noKey.detail());
            return noKey.detail();
        }
    }

    /**
     * Includes the other shards' samples in rule evaluation.
     *
     * @param readings may block briefly
     */
    public void lookAlsoAt(Supplier<List<Reading>> readings) {
        otherShards = readings;
    }

    /** Returns this server's sample, for the shard that evaluates the rules. */
    public Reading reading(Desk desk) {
        return gauge.read(desk, Set.of(Watch.values()));
    }

    /** Evaluates all enabled rules and sends the resulting notifications. */
    public void look(Desk desk) {
        List<AlertRule> looked;
        synchronized (this) {
            looked = rules.values().stream().filter(AlertRule::enabled).toList();
        }
        long nowMs = clock.time();
        Set<Watch> wanted = looked.stream().map(AlertRule::watch).collect(Collectors.toSet());
        List<Reading> readings = new ArrayList<>(List.of(gauge.read(desk, wanted)));
        readings.addAll(otherShards.get());
        figures.renew(nowMs, readings);
        for (AlertRule rule : looked) {
            try {
                List<Finding> found = rule.watch() == Watch.FAILED_SCHEDULE
                        ? figures.look(rule, ShardAccess.await(schedules.list()))
                        : figures.look(rule);
                update(rule, found, nowMs);
            } catch (RefusedException unknown) { // another rule reports a stopped server
                LOG.debug("Failed to evaluate alert rule {}, skipping it this round: {}", rule.name(), unknown.detail());
            }
        }
        tell(nowMs);
    }

    private synchronized void update(AlertRule rule, List<Finding> found, long nowMs) {
        if (rule.equals(rules.get(rule.name()))) { // otherwise the rule changed during the evaluation
            active.update(rule, found, nowMs);
        }
    }

    private synchronized void tell(long nowMs) {
        List<Alert> wrong = active.list();
        List<Silence> quiet = List.copyOf(silences.values());
        List.copyOf(sealed.keySet()).forEach(this::unseal);
        for (Messenger messenger : messengers.values()) {
            Notice notice = sealed.containsKey(messenger.channel().name())
                    ? null
                    : messenger.next(server, wrong, rules, quiet, nowMs);
            if (notice != null) {
                try {
                    threads.execute(() -> deliver(messenger, notice));
                } catch (RejectedExecutionException full) {
                    messenger.failed("the notification queue is full", nowMs);
                }
            }
        }
    }

    /**
     * Persists new alerts as not yet notified before sending, so that after a crash they are notified again or
     * reported as resolved.
     */
    private void deliver(Messenger messenger, Notice notice) {
        if (!notice.begun().isEmpty()) {
            note(messenger, messenger.told().with(notice.begun(), List.of(), 0));
        }
        Attempt attempt = attempt(messenger.channel(), notice);
        String problem = attempt.problem();
        synchronized (this) {
            if (problem != null && !attempt.isDelivered()) {
                messenger.failed(problem, clock.time());
                LOG.warn(
                        "Failed to notify alert channel {}, will retry: {}",
                        messenger.channel().name(),
                        problem);
                return;
            }
            messenger.delivered(notice, clock.time());
            if (problem != null) { // not retried, since the other recipients would get duplicates
                messenger.report(problem);
                LOG.warn("Alert channel {}: {}", messenger.channel().name(), problem);
            }
        }
        note(messenger, messenger.told());
    }

    private void note(Messenger messenger, Told told) {
        String name = messenger.channel().name();
        synchronized (this) {
            if (messengers.get(name) != messenger) { // deleted or replaced in the meantime
                return;
            }
        }
        try {
            store.put(Part.TOLD, name, told);
        } catch (RefusedException full) { // the notification is repeated after a restart
            LOG.warn("Failed to persist the notification state of alert channel {}: {}", name, full.detail());
        }
    }

    /** The outcome of a delivery. One that reached only some recipients is delivered and has a problem. */
    private record Attempt(boolean isDelivered, @Nullable String problem) {}

    private Attempt attempt(Channel channel, Notice notice) {
        try {
            delivery.send(channel, notice);
            return new Attempt(true, null);
        } catch (DeliveryException refused) {
            return new Attempt(refused.isPartial(), refused.getMessage());
        } catch (RuntimeException failed) { // otherwise the channel would stay busy forever
            LOG.error("Unexpected failure while notifying alert channel {}", channel.name(), failed);
            return new Attempt(false, failed.toString());
        }
    }

    /** Returns the active alerts, oldest first. */
    public synchronized List<AlertView> list() {
        long nowMs = clock.time();
        List<Silence> quiet = List.copyOf(silences.values());
        return active.list().stream()
                .sorted(Comparator.comparing(Alert::since))
                .map(alert -> new AlertView(alert, Messenger.isSilenced(alert, quiet, nowMs)))
                .toList();
    }

    /** Returns all rules by name, including the built-in ones. */
    public synchronized List<AlertRule> rules() {
        return List.copyOf(rules.values());
    }

    /** Returns the rule; rejects an unknown name. */
    public synchronized AlertRule rule(String name) {
        return known("rule", name, rules.get(name));
    }

    /** Creates or replaces a rule. */
    public AlertRule putRule(AlertRule rule) {
        synchronized (this) {
            checkRoom("rules", rules, rule.name());
            for (String channel : rule.channels()) {
                Messenger unused = known("channel", channel, messengers.get(channel));
            }
        }
        store.put(Part.RULE, rule.name(), rule);
        synchronized (this) {
            rules.put(rule.name(), rule);
            if (!rule.enabled()) {
                active.update(rule, List.of(), Long.MAX_VALUE);
            }
        }
        return rule;
    }

    /**
     * Deletes a rule, or resets a built-in one to its defaults. Returns the previous rule; rejects an unknown name.
     */
    public AlertRule deleteRule(String name) {
        AlertRule last = rule(name);
        store.delete(Part.RULE, name);
        synchronized (this) {
            rules.remove(name);
            AlertRule.defaults().stream()
                    .filter(usual -> usual.name().equals(name))
                    .forEach(usual -> rules.put(name, usual));
            active.keepOnly(rules.keySet());
        }
        return last;
    }

    public synchronized List<ChannelView> channels() {
        return messengers.values().stream().map(Messenger::view).toList();
    }

    /** Returns the channel; rejects an unknown name. */
    public synchronized ChannelView channel(String name) {
        return known("channel", name, messengers.get(name)).view();
    }

    /** Returns the channel with its secrets, for partial updates; null if it does not exist or cannot be decrypted. */
    public synchronized @Nullable Channel find(String name) {
        Messenger known = unseal(name) == null ? messengers.get(name) : null;
        return known == null ? null : known.channel();
    }

    /**
     * Creates or replaces a channel. Must be restricted to administrators, because the server sends requests to the
     * channel's address.
     */
    public ChannelView putChannel(Channel channel) {
        String name = channel.name();
        synchronized (this) {
            checkRoom("channels", messengers, name);
        }
        store.put(Part.CHANNEL, name, StoredChannel.seal(channel, authentication.records()));
        synchronized (this) {
            sealed.remove(name);
            Messenger before = messengers.get(name);
            Messenger now = new Messenger(channel, before == null ? Told.NOTHING : before.told());
            messengers.put(name, now);
            return now.view();
        }
    }

    /** Deletes a channel and returns it. Rejects an unknown name, and a channel that a rule references. */
    public ChannelView deleteChannel(String name) {
        ChannelView last = channel(name);
        for (AlertRule rule : rules()) {
            if (rule.channels().contains(name)) {
                throw new RefusedException(
                        Refusal.ILLEGAL,
                        "channel: " + name + " (expected: one that rule " + rule.name() + " does not reference)");
            }
        }
        store.delete(Part.CHANNEL, name);
        store.delete(Part.TOLD, name);
        synchronized (this) {
            messengers.remove(name);
            sealed.remove(name);
        }
        return last;
    }

    /**
     * Sends a test notification; rejects an unknown channel.
     *
     * @return a future of the failure reason, or of an empty string on success
     */
    public CompletableFuture<String> test(String name) {
        String keyProblem = unseal(name);
        if (keyProblem != null) {
            return CompletableFuture.completedFuture(keyProblem);
        }
        Channel channel = channel(name).channel();
        CompletableFuture<String> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                String problem = attempt(channel, new Notice(server, List.of(), List.of()))
                        .problem();
                result.complete(problem == null ? "" : problem);
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(RefusedException.busy());
        }
        return result;
    }

    /** Returns the unexpired silences. */
    public synchronized List<Silence> silences() {
        long nowMs = clock.time();
        return silences.values().stream()
                .filter(silence -> silence.untilMs() > nowMs)
                .toList();
    }

    /** Suppresses notifications for matching alerts for a period. */
    public Silence silence(String rule, String subject, long timeMs, String reason) {
        long nowMs = clock.time();
        if (timeMs <= 0 || timeMs > Silence.TIME_MS_MAX) {
            throw new RefusedException(
                    Refusal.ILLEGAL, "for: " + timeMs + " ms (expected: more than 0, at most 90 days)");
        }
        List<String> over;
        synchronized (this) {
            over = silences.values().stream()
                    .filter(silence -> silence.untilMs() <= nowMs)
                    .map(Silence::id)
                    .toList();
        }
        over.forEach(this::forget);
        Silence silence;
        synchronized (this) {
            long number = nowMs;
            while (silences.containsKey(Long.toString(number, Character.MAX_RADIX))) {
                number++;
            }
            silence = new Silence(Long.toString(number, Character.MAX_RADIX), rule, subject, nowMs + timeMs, reason);
            checkRoom("silences", silences, silence.id());
            silences.put(silence.id(), silence);
        }
        store.put(Part.SILENCE, silence.id(), silence);
        return silence;
    }

    /** Ends a silence and returns it; rejects an unknown id. */
    public Silence unsilence(String id) {
        Silence last;
        synchronized (this) {
            last = known("silence", id, silences.get(id));
        }
        forget(id);
        return last;
    }

    private void forget(String id) {
        store.delete(Part.SILENCE, id);
        synchronized (this) {
            silences.remove(id);
        }
    }

    private static void checkRoom(String what, Map<String, ?> known, String name) {
        if (known.size() >= COUNT_MAX && !known.containsKey(name)) {
            throw new RefusedException(
                    Refusal.BUSY, what + ": " + known.size() + " (expected: at most " + COUNT_MAX + ")");
        }
    }

    private static <T> T known(String what, String name, @Nullable T found) {
        if (found == null) {
            throw new RefusedException(
                    Refusal.UNKNOWN_NAME, what + ": " + name + " (expected: an existing name)");
        }
        return found;
    }

    /** Stops notifying, and waits briefly for in-flight notifications. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            boolean unused = threads.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
