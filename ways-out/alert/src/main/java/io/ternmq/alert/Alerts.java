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
 * Holds rules against the server's figures and tells people. Methods that change something wait for the shard: they are for management threads.
 * Messages leave on threads of their own, which there are only while something is told. Thread-safe.
 */
public final class Alerts implements AutoCloseable {
    /** How often rules are looked at, in milliseconds. What is wrong by then is told together. */
    public static final long EVERY_MS = 15_000;

    /** So many rules, channels and silences there are at most, each. */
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
    /** Channels that this node cannot decrypt yet. Their messengers have no secrets. */
    private final Map<String, StoredChannel> sealed = new TreeMap<>();

    private final Map<String, Silence> silences = new TreeMap<>();
    private volatile Supplier<List<Reading>> otherShards = List::of;

    /**
     * Reads what is set. Somebody has {@link #look} called every {@link #EVERY_MS}.
     *
     * @param server what people know it by
     * @param broker whose figures are looked at
     * @param schedules whose failures are looked at
     * @param folder of the data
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
            LOG.error("Alert channel {} is invalid and is not used: {}", stored.name(), invalid.detail());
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
     * Decrypts a channel unless that has been done. Called before each use, so that a key file copied later takes effect.
     *
     * @return why it cannot be decrypted, or null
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
     * From now on rules are held against the figures of other shards, too.
     *
     * @param readings waits for them, for a moment
     */
    public void lookAlsoAt(Supplier<List<Reading>> readings) {
        otherShards = readings;
    }

    /** @return what this server measures, for the one that looks at all shards */
    public Reading reading(Desk desk) {
        return gauge.read(desk, Set.of(Watch.values()));
    }

    /** Holds all rules against the figures, and has told what is new. */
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
            } catch (RefusedException unknown) { // a server that has stopped tells of that by another rule
                LOG.debug("Rule {} could not be looked at: {}", rule.name(), unknown.detail());
            }
        }
        tell(nowMs);
    }

    private synchronized void update(AlertRule rule, List<Finding> found, long nowMs) {
        if (rule.equals(rules.get(rule.name()))) { // else it was changed meanwhile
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
                    messenger.failed("too many messages wait", nowMs);
                }
            }
        }
    }

    /** What is about to be told is noted before, as never told: after a crash in between it is told again, or that it is over. */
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
                        "Channel {} could not be told of alerts, which is tried again: {}",
                        messenger.channel().name(),
                        problem);
                return;
            }
            messenger.delivered(notice, clock.time());
            if (problem != null) { // not retried: the other recipients would get the message again and again
                messenger.report(problem);
                LOG.warn("Alert channel {}: {}", messenger.channel().name(), problem);
            }
        }
        note(messenger, messenger.told());
    }

    private void note(Messenger messenger, Told told) {
        String name = messenger.channel().name();
        synchronized (this) {
            if (messengers.get(name) != messenger) { // it was deleted or replaced meanwhile
                return;
            }
        }
        try {
            store.put(Part.TOLD, name, told);
        } catch (RefusedException full) { // after a restart it is told once more
            LOG.warn("What channel {} is told could not be noted: {}", name, full.detail());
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
        } catch (RuntimeException failed) { // or the channel would be busy for ever
            LOG.error("Channel {} failed", channel.name(), failed);
            return new Attempt(false, failed.toString());
        }
    }

    /** @return what is wrong, the oldest first */
    public synchronized List<AlertView> list() {
        long nowMs = clock.time();
        List<Silence> quiet = List.copyOf(silences.values());
        return active.list().stream()
                .sorted(Comparator.comparing(Alert::since))
                .map(alert -> new AlertView(alert, Messenger.isSilenced(alert, quiet, nowMs)))
                .toList();
    }

    /** @return all rules by name, the usual ones included */
    public synchronized List<AlertRule> rules() {
        return List.copyOf(rules.values());
    }

    /** @return the rule; refuses when there is none */
    public synchronized AlertRule rule(String name) {
        return known("rule", name, rules.get(name));
    }

    /** Makes or replaces a rule. */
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

    /** Deletes a rule. One of the usual ones becomes as it was at first. @return how it was; refuses when there is none */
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

    /** @return all channels by name */
    public synchronized List<ChannelView> channels() {
        return messengers.values().stream().map(Messenger::view).toList();
    }

    /** @return the channel; refuses when there is none */
    public synchronized ChannelView channel(String name) {
        return known("channel", name, messengers.get(name)).view();
    }

    /** @return the channel of that name, for whom some of it is to stay; null when there is none, or it cannot be decrypted */
    public synchronized @Nullable Channel find(String name) {
        Messenger known = unseal(name) == null ? messengers.get(name) : null;
        return known == null ? null : known.channel();
    }

    /** Makes or replaces a channel. For administrators alone: the server will send to its address. */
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

    /** Deletes a channel. @return how it was; refuses when there is none, or a rule names it */
    public ChannelView deleteChannel(String name) {
        ChannelView last = channel(name);
        for (AlertRule rule : rules()) {
            if (rule.channels().contains(name)) {
                throw new RefusedException(
                        Refusal.ILLEGAL,
                        "channel: " + name + " (expected: one that rule " + rule.name() + " does not name)");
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
     * Sends a test message.
     *
     * @return completes with why it could not be delivered, or with an empty text; fails when there is no such channel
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

    /** @return the silences that go on */
    public synchronized List<Silence> silences() {
        long nowMs = clock.time();
        return silences.values().stream()
                .filter(silence -> silence.untilMs() > nowMs)
                .toList();
    }

    /** Has nobody told of some alerts for a time. */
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

    /** Ends a silence. @return how it was; refuses when there is none */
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
                    Refusal.UNKNOWN_NAME, what + ": " + name + " (expected: the name of one that exists)");
        }
        return found;
    }

    /** Tells nothing more; what is on its way has a moment to arrive. */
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
