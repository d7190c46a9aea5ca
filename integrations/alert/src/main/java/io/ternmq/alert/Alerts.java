package io.ternmq.alert;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.alert.channel.AlertNotification;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.DeliveryException;
import io.ternmq.alert.channel.NotificationSender;
import io.ternmq.alert.rule.ActiveAlerts;
import io.ternmq.alert.rule.Alert;
import io.ternmq.alert.rule.RuleEvaluator;
import io.ternmq.alert.rule.RuleViolation;
import io.ternmq.broker.account.Authentication;
import io.ternmq.node.admin.local.ShardAlerts;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates alert rules and sends notifications. Methods that change state block on the store, so call them on admin
 * threads. Notifications are sent by dedicated threads, which exit when idle. Thread-safe.
 */
public final class Alerts implements ShardAlerts, AutoCloseable {
    /** The rule evaluation interval in milliseconds. The alerts of one evaluation are sent in one notification. */
    public static final long EVERY_MS = 15_000;

    /** Maximum number of rules, of channels and of silences. */
    public static final int COUNT_MAX = LimitKind.ALERT_DEFINITIONS.max();

    /** The firing alerts are stored as those of a channel with this name, which no real one can have. */
    private static final String FIRING = "*";

    private static final int THREADS = 2;
    private static final int WAITING_MAX = 256;
    private static final long KEEP_THREADS_S = 30;
    private static final long STOP_MS_MAX = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(Alerts.class);

    private final String server;

    private final AlertStore store;
    private final Authentication authentication;
    private final EpochClock clock;
    private final Predicate<AlertMetric> isStorable;
    private final boolean hasHistory;

    private final RuleEvaluator evaluator = new RuleEvaluator();
    private final NotificationSender sender;
    private final ThreadPoolExecutor threads;
    private final ActiveAlerts active;
    private final Limit definitions;
    private final Map<String, AlertRule> rules = new TreeMap<>();
    private final Map<String, ChannelNotifier> notifiers = new TreeMap<>();
    /**
     * The notification channels whose secrets this node cannot decrypt yet. Until then, each notifier has a copy of its
     * channel without the secrets.
     */
    private final Map<String, StoredChannel> sealed = new TreeMap<>();

    /** Each channel as last stored. {@link #reload} compares against this to detect changes. */
    private final Map<String, StoredChannel> loaded = new TreeMap<>();

    private final Map<String, AlertSilence> silences = new TreeMap<>();
    private final ShardReadings readings = new ShardReadings();
    private volatile NotifiedAlerts storedFiring = NotifiedAlerts.EMPTY;

    /**
     * Loads the stored configuration. The caller must evaluate and notify every {@link #EVERY_MS}.
     *
     * @param server the server name in notifications
     * @param isStorable whether rules of a metric may be stored and listed. Until an upgrade is finalized, the previous
     *     version may read the rules, and must find no metric that it does not know.
     */
    public Alerts(
            String server,
            SettingStore settings,
            Authentication authentication,
            EpochClock clock,
            Predicate<AlertMetric> isStorable,
            Limits limits) {
        this(server, settings, authentication, clock, isStorable, true, limits);
    }

    /** Returns alerts that neither load nor store what the channels were notified of, so the store may be read-only. */
    static Alerts withoutHistory(
            String server, SettingStore settings, Authentication authentication, EpochClock clock, Limits limits) {
        return new Alerts(server, settings, authentication, clock, metric -> false, false, limits);
    }

    private Alerts(
            String server,
            SettingStore settings,
            Authentication authentication,
            EpochClock clock,
            Predicate<AlertMetric> isStorable,
            boolean hasHistory,
            Limits limits) {
        this.active = new ActiveAlerts(limits.get(LimitKind.ALERTS));
        this.definitions = limits.get(LimitKind.ALERT_DEFINITIONS);
        definitions.measure("rules", () -> new Limit.Use(rules.size(), COUNT_MAX));
        definitions.measure("channels", () -> new Limit.Use(notifiers.size(), COUNT_MAX));
        definitions.measure("silences", () -> new Limit.Use(silences.size(), COUNT_MAX));
        this.isStorable = isStorable;
        this.hasHistory = hasHistory;
        this.server = server;
        this.store = new AlertStore(settings);
        this.authentication = authentication;
        this.clock = clock;

        this.sender = new NotificationSender(clock);
        this.threads = new ThreadPoolExecutor(
                THREADS, THREADS, KEEP_THREADS_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), work -> {
                    Thread thread = new Thread(work, "tern-alert");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        reload(true);
    }

    /**
     * Applies the changes that other servers have made to a shared store.
     *
     * @param withNotified whether to also load the channels' notification state, because this server takes over sending
     *     notifications
     */
    public synchronized void reload(boolean withNotified) {
        rules.clear();
        AlertRule.defaults().forEach(rule -> rules.put(rule.name(), rule));
        rules.putAll(store.all(AlertStore.RULE));
        Set<String> enabled = rules.values().stream()
                .filter(AlertRule::enabled)
                .map(AlertRule::name)
                .collect(Collectors.toSet());
        active.retainRules(enabled);
        silences.clear();
        silences.putAll(store.all(AlertStore.SILENCE));
        Map<String, StoredChannel> channels = store.all(AlertStore.CHANNEL);
        Stream.of(notifiers, sealed, loaded).forEach(byName -> byName.keySet().retainAll(channels.keySet()));
        Map<String, NotifiedAlerts> notified = hasHistory ? store.all(AlertStore.NOTIFIED) : Map.of();
        if (withNotified) {
            storedFiring = notified.getOrDefault(FIRING, NotifiedAlerts.EMPTY);
            storedFiring.alerts().stream()
                    .filter(entry -> enabled.contains(entry.rule()))
                    .forEach(entry -> active.restore(entry.alert(), clock.time()));
        }
        channels.forEach((name, stored) -> {
            if (!stored.equals(loaded.put(name, stored)) || withNotified) {
                restore(stored, notified.getOrDefault(name, NotifiedAlerts.EMPTY));
            }
        });
    }

    private synchronized void restore(StoredChannel stored, NotifiedAlerts notified) {
        try {
            notifiers.put(stored.name(), new ChannelNotifier(stored.withoutSecrets(), notified));
        } catch (RejectedException | AdminException invalid) {
            LOG.error("Ignoring invalid alert channel {}: {}", stored.name(), invalid.getMessage());
            return;
        }
        sealed.put(stored.name(), stored);
        notified.alerts().forEach(entry -> active.restore(entry.alert(), clock.time()));
        String problem = unseal(stored.name());
        if (problem != null) {
            LOG.error("Alert channel {} cannot be decrypted: {}", stored.name(), problem);
        }
    }

    /**
     * Decrypts a channel's secrets if they are still encrypted. Called before each use, so that a key file that is
     * copied to this node after startup takes effect.
     *
     * @return the reason if decryption fails, otherwise null
     */
    private synchronized @Nullable String unseal(String name) {
        StoredChannel stored = sealed.get(name);
        ChannelNotifier notifier = notifiers.get(name);
        if (stored == null || notifier == null) {
            return null;
        }
        try {
            notifiers.put(name, new ChannelNotifier(stored.unseal(authentication.records()), notifier.notified()));
            sealed.remove(name);
            return null;
        } catch (RejectedException noKey) {
            notifier.report(noKey.detail());
            return noKey.detail();
        }
    }

    /** Evaluates all enabled rules. {@link #sendNotifications} reports the result. */
    public void evaluate(ServerAdmin admin) {
        List<HealthProblem> problems = admin.monitor().problems();
        evaluateProblems(problems);
        if (problems.stream().anyMatch(ProblemKind.WRITES_STALLED::matches)) {
            return; // the other rules would wait for that shard, and hold back the notification of it
        }
        List<AlertRule> enabledRules = rules().stream()
                .filter(rule -> rule.enabled() && rule.watch() != AlertMetric.HEALTH)
                .toList();
        long nowMs = clock.time();
        Set<AlertMetric> metrics = enabledRules.stream().map(AlertRule::watch).collect(Collectors.toSet());
        // Shards do not sample the backup age.
        metrics.remove(AlertMetric.BACKUP_AGE);
        // The sample of the lag includes the expiring messages.
        if (metrics.remove(AlertMetric.EXPIRING)) {
            metrics.add(AlertMetric.LAG_SECONDS);
        }
        evaluator.update(
                nowMs,
                admin.shards().stream()
                        .map(shard -> readings.read(
                                shard, () -> admin.shard(shard).monitor().reading(metrics)))
                        .toList());
        for (AlertRule rule : enabledRules) {
            try {
                List<RuleViolation> found = switch (rule.watch()) {
                    case FAILED_SCHEDULE ->
                        evaluator.evaluate(rule, admin.schedules().list());
                    case BACKUP_AGE -> evaluator.evaluate(rule, admin.backups().status(), nowMs);
                    case TRANSACTION_AGE ->
                        evaluator.evaluateTransactions(
                                rule, admin.kafkaTransactions().list("", Page.LIMIT_MAX));
                    default -> evaluator.evaluate(rule);
                };
                update(rule, found, nowMs);
            } catch (RejectedException | AdminException unknown) {
                // Debug level is enough: if a stopped server caused this failure, another rule raises an alert.
                LOG.debug(
                        "Failed to evaluate alert rule {}, skipping it this round: {}",
                        rule.name(),
                        unknown.getMessage());
            }
        }
    }

    /** Evaluates the rules that watch the list of problems. The default rule applies even before it can be stored. */
    synchronized void evaluateProblems(List<HealthProblem> problems) {
        rules.values().stream()
                .filter(rule -> rule.enabled() && rule.watch() == AlertMetric.HEALTH)
                .forEach(rule -> active.update(rule, RuleEvaluator.evaluateProblems(rule, problems), clock.time()));
    }

    /** Returns whether no alert fires, and every channel knows that. */
    synchronized boolean isIdle() {
        return active.list().isEmpty() && notifiers.values().stream().allMatch(ChannelNotifier::isIdle);
    }

    private synchronized void update(AlertRule rule, List<RuleViolation> found, long nowMs) {
        if (rule.equals(rules.get(rule.name()))) { // discard the result if the rule was edited or deleted meanwhile
            active.update(rule, found, nowMs);
        }
    }

    /** Notifies the channels of what has changed. Of the servers that share a store, only one may call this. */
    public void sendNotifications() {
        notifyChannels();
        persistFiring();
    }

    /** Lets alerts survive a restart even if no channel was notified of them. */
    private void persistFiring() {
        NotifiedAlerts firing;
        synchronized (this) {
            firing = NotifiedAlerts.EMPTY.with(active.list(), List.of(), 0);
        }
        if (hasHistory && !firing.byKey().keySet().equals(storedFiring.byKey().keySet())) {
            try {
                store.put(AlertStore.NOTIFIED, FIRING, firing);
                storedFiring = firing;
            } catch (RejectedException | AdminException notStored) { // a full disk is a usual cause of an alert
                LOG.debug("Failed to persist the firing alerts, will retry: {}", notStored.getMessage());
            }
        }
    }

    private synchronized void notifyChannels() {
        long nowMs = clock.time();
        List<Alert> firing = active.list();
        List<AlertSilence> currentSilences = List.copyOf(silences.values());
        List.copyOf(sealed.keySet()).forEach(this::unseal);
        for (ChannelNotifier notifier : notifiers.values()) {
            AlertNotification notification =
                    sealed.containsKey(notifier.channel().name())
                            ? null
                            : notifier.next(server, firing, rules, currentSilences, nowMs);
            if (notification != null) {
                try {
                    threads.execute(() -> deliver(notifier, notification));
                } catch (RejectedExecutionException full) {
                    notifier.failed("the notification queue is full", nowMs);
                }
            }
        }
    }

    /**
     * Sends a notification. Its firing alerts are first persisted as unsent. After a crash, each of them is therefore
     * sent again or reported as resolved.
     */
    private void deliver(ChannelNotifier notifier, AlertNotification notification) {
        if (!notification.firing().isEmpty()) {
            persistNotified(notifier, notifier.notified().with(notification.firing(), List.of(), 0));
        }
        Attempt attempt = attempt(notifier.channel(), notification);
        String problem = attempt.problem();
        synchronized (this) {
            if (problem != null && !attempt.isDelivered()) {
                notifier.failed(problem, clock.time());
                LOG.warn(
                        "Failed to notify alert channel {}, will retry: {}",
                        notifier.channel().name(),
                        problem);
                return;
            }
            notifier.delivered(notification, clock.time());
            if (problem != null) { // a partial delivery is not retried, because some recipients would get duplicates
                notifier.report(problem);
                LOG.warn("Alert channel {}: {}", notifier.channel().name(), problem);
            }
        }
        persistNotified(notifier, notifier.notified());
    }

    private void persistNotified(ChannelNotifier notifier, NotifiedAlerts notified) {
        String name = notifier.channel().name();
        synchronized (this) {
            if (!hasHistory || notifiers.get(name) != notifier) { // the channel may have been deleted or replaced
                return;
            }
        }
        try {
            store.put(AlertStore.NOTIFIED, name, notified);
        } catch (RejectedException full) { // at worst, the notification is sent again after a restart
            LOG.warn("Failed to persist the notification state of alert channel {}: {}", name, full.detail());
        }
    }

    /**
     * The outcome of a delivery attempt. If only some recipients were reached, {@code isDelivered} is true and
     * {@code problem} is set.
     */
    private record Attempt(boolean isDelivered, @Nullable String problem) {}

    private Attempt attempt(Channel channel, AlertNotification notification) {
        try {
            sender.send(channel, notification);
            return new Attempt(true, null);
        } catch (DeliveryException failure) {
            return new Attempt(failure.isPartial(), failure.getMessage());
        } catch (RuntimeException failed) { // an uncaught exception would leave the channel busy forever
            LOG.error("Unexpected failure while notifying alert channel {}", channel.name(), failed);
            return new Attempt(false, failed.toString());
        }
    }

    @Override
    public synchronized List<ActiveAlert> active() {
        long nowMs = clock.time();
        List<AlertSilence> currentSilences = List.copyOf(silences.values());
        return active.list().stream()
                .sorted(Comparator.comparing(Alert::since))
                .map(alert -> new ActiveAlert(
                        alert.rule(),
                        alert.subject(),
                        alert.since(),
                        alert.text(),
                        ChannelNotifier.isSilenced(alert, currentSilences, nowMs)))
                .toList();
    }

    @Override
    public synchronized List<AlertRule> rules() {
        return rules.values().stream().filter(rule -> supports(rule.watch())).toList();
    }

    @Override
    public boolean supports(AlertMetric metric) {
        return isStorable.test(metric);
    }

    @Override
    public synchronized AlertRule rule(String name) {
        AlertRule rule = rules.get(name);
        return requireExisting("rule", name, rule != null && supports(rule.watch()) ? rule : null);
    }

    @Override
    public AlertRule putRule(AlertRule rule) {
        if (!supports(rule.watch())) {
            throw AdminException.invalid("watch: transaction-age (expected: another metric; Kafka's transactions need"
                    + " a server with its own log)");
        }
        rule.requireEffect();
        synchronized (this) {
            checkLimit("rules", rules, rule.name());
            rule.channels().forEach(this::notifier);
        }
        store.put(AlertStore.RULE, rule.name(), rule);
        synchronized (this) {
            rules.put(rule.name(), rule);
            if (!rule.enabled()) {
                active.update(rule, List.of(), Long.MAX_VALUE);
            }
        }
        return rule;
    }

    @Override
    public AlertRule deleteRule(String name) {
        AlertRule last = rule(name);
        store.delete(AlertStore.RULE, name);
        synchronized (this) {
            rules.remove(name);
            AlertRule.defaults().stream()
                    .filter(builtIn -> builtIn.name().equals(name))
                    .forEach(builtIn -> rules.put(name, builtIn));
            active.retainRules(rules.keySet());
        }
        return last;
    }

    @Override
    public synchronized List<ChannelStatus> channels() {
        return notifiers.values().stream().map(ChannelNotifier::status).toList();
    }

    @Override
    public synchronized ChannelStatus channel(String name) {
        return notifier(name).status();
    }

    private synchronized ChannelNotifier notifier(String name) {
        return requireExisting("channel", name, notifiers.get(name));
    }

    /** Returns the channel with its secrets, for partial updates; null if it does not exist or cannot be decrypted. */
    private synchronized @Nullable Channel find(String name) {
        ChannelNotifier existing = unseal(name) == null ? notifiers.get(name) : null;
        return existing == null ? null : existing.channel();
    }

    @Override
    public boolean canImport(String name, ChannelChange change) {
        Channel existing = find(name);
        if (existing == null && change.kind() != ChannelKind.EMAIL) {
            return false;
        }
        var _ = StoredChannel.seal(ChannelChanges.apply(change, name, existing), authentication.records());
        return true;
    }

    @Override
    public ChannelPreview previewChannel(String name, ChannelChange change) {
        Channel before = find(name);
        Channel after = ChannelChanges.apply(change, name, before);
        List<String> changed = new ArrayList<>();
        if (!Objects.equals(after.url(), before == null ? null : before.url())) {
            changed.add("url");
        }
        if (!Objects.equals(after.secret(), before == null ? null : before.secret())) {
            changed.add("secret");
        }
        return new ChannelPreview(new ChannelNotifier(after, NotifiedAlerts.EMPTY).status(), changed);
    }

    @Override
    public synchronized void requireCapacity(Collection<String> channelNames, Collection<String> ruleNames) {
        checkLimit("channels", notifiers, channelNames);
        checkLimit("rules", rules, ruleNames);
    }

    /** Creates or updates a channel. Requires the operator role, because the server will send requests to its URL. */
    @Override
    public ChannelStatus putChannel(String name, ChannelChange change) {
        Channel channel = ChannelChanges.apply(change, name, find(name));
        synchronized (this) {
            checkLimit("channels", notifiers, name);
        }
        StoredChannel stored = StoredChannel.seal(channel, authentication.records());
        store.put(AlertStore.CHANNEL, name, stored);
        synchronized (this) {
            loaded.put(name, stored);
            sealed.remove(name);
            ChannelNotifier before = notifiers.get(name);
            ChannelNotifier now =
                    new ChannelNotifier(channel, before == null ? NotifiedAlerts.EMPTY : before.notified());
            notifiers.put(name, now);
            return now.status();
        }
    }

    @Override
    public ChannelStatus deleteChannel(String name) {
        ChannelStatus last = channel(name);
        for (AlertRule rule : rules()) {
            if (rule.channels().contains(name)) {
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        "channel: " + name + " (expected: one that rule " + rule.name() + " does not reference)");
            }
        }
        store.delete(AlertStore.CHANNEL, name);
        store.delete(AlertStore.NOTIFIED, name);
        synchronized (this) {
            notifiers.remove(name);
            loaded.remove(name);
            sealed.remove(name);
        }
        return last;
    }

    @Override
    public TestResult test(String name) {
        String keyProblem = unseal(name);
        if (keyProblem != null) {
            return new TestResult(false, keyProblem);
        }
        ChannelNotifier notifier = notifier(name);
        Channel channel = notifier.channel();
        var notification = AlertNotification.test(server);
        try {
            String problem = CompletableFuture.supplyAsync(() -> attempt(channel, notification), threads)
                    .join()
                    .problem();
            if (problem == null) {
                synchronized (this) {
                    notifier.recovered();
                }
            }
            return new TestResult(problem == null, problem);
        } catch (RejectedExecutionException full) {
            throw RejectedException.busy();
        }
    }

    @Override
    public synchronized List<Silence> silences() {
        long nowMs = clock.time();
        return silences.values().stream()
                .filter(silence -> silence.untilMs() > nowMs)
                .map(AlertSilence::view)
                .toList();
    }

    @Override
    public Silence silence(String rule, String subject, Duration lasting, String reason) {
        long timeMs = lasting.toMillis();
        long nowMs = clock.time();
        if (timeMs <= 0 || timeMs > AlertSilence.TIME_MS_MAX) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "for: " + timeMs + " ms (expected: more than 0, at most 90 days)");
        }
        List<String> expired;
        synchronized (this) {
            if (rules.keySet().stream().noneMatch(name -> AlertRule.matches(rule, name))) {
                throw AdminException.invalidValue("rule", rule, "the name of a rule, or a pattern that matches one");
            }
            expired = silences.values().stream()
                    .filter(silence -> silence.untilMs() <= nowMs)
                    .map(AlertSilence::id)
                    .toList();
        }
        expired.forEach(this::deleteSilence);
        AlertSilence added;
        synchronized (this) {
            long number = nowMs;
            while (silences.containsKey(Long.toString(number, Character.MAX_RADIX))) {
                number++;
            }
            added = new AlertSilence(Long.toString(number, Character.MAX_RADIX), rule, subject, nowMs + timeMs, reason);
            checkLimit("silences", silences, added.id());
            silences.put(added.id(), added);
        }
        try {
            store.put(AlertStore.SILENCE, added.id(), added);
        } catch (RuntimeException notStored) {
            synchronized (this) {
                silences.remove(added.id());
            }
            throw notStored;
        }
        return added.view();
    }

    @Override
    public Silence unsilence(String id) {
        AlertSilence last;
        synchronized (this) {
            last = requireExisting("silence", id, silences.get(id));
        }
        deleteSilence(id);
        return last.view();
    }

    private void deleteSilence(String id) {
        store.delete(AlertStore.SILENCE, id);
        synchronized (this) {
            silences.remove(id);
        }
    }

    private void checkLimit(String kind, Map<String, ?> existing, String name) {
        if (existing.size() >= COUNT_MAX && !existing.containsKey(name)) {
            definitions.hit("");
            throw new RejectedException(
                    ErrorCode.BUSY, kind + ": " + existing.size() + " (expected: at most " + COUNT_MAX + ")");
        }
    }

    private void checkLimit(String kind, Map<String, ?> existing, Collection<String> names) {
        long added = names.stream().filter(name -> !existing.containsKey(name)).count();
        if (added > 0 && existing.size() + added > COUNT_MAX) {
            definitions.hit("");
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    kind + ": " + (existing.size() + added) + " (expected: at most " + COUNT_MAX + ")");
        }
    }

    private static <T> T requireExisting(String kind, String name, @Nullable T found) {
        if (found == null) {
            throw new RejectedException(ErrorCode.UNKNOWN_NAME, kind + ": " + name + " (expected: an existing name)");
        }
        return found;
    }

    /** Stops notifying, and waits briefly for in-flight notifications. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            var _ = threads.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
