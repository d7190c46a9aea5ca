package io.ternmq.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.Grant;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupAdmin.Backoff;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.Role;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.admin.common.PurgePlan;
import io.ternmq.admin.common.UnusedHolders;
import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.local.AdminServices;
import io.ternmq.node.admin.local.AdminSettings;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.attribute.RetentionPlan;
import io.ternmq.protocol.attribute.ServerRetentionPlan;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real shards, administered from the node that leads them and from a node that leads none. */
@Tag("slow")
class NodeAdminTest {
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10_911);
    private static final TopicAdmin.Change TWO_PARTITIONS = new TopicAdmin.Change(2, null, null, null, null, null);
    private static final Page.Request ALL = Page.Request.first(Page.LIMIT_MAX);

    @TempDir
    private Path directory;

    private final List<Broker> brokers = new ArrayList<>();
    private final ArrayDeque<Runnable> closers = new ArrayDeque<>();
    private final List<LocalShard> led = new ArrayList<>();
    private final List<FaultyDisk> disks = new ArrayList<>();
    private Node node;
    private NodeAdmin admin;
    private NodeAdmin leaderAdmin;
    private volatile boolean isReplicating = true;

    @AfterEach
    void close() {
        closers.forEach(Runnable::run);
    }

    @Test
    void healthNamesTheDiskWhileItsLogRejectsSends() throws IOException {
        start(1, false);
        FaultyDisk disk = disks.get(0);

        disk.capacity(disk.usedBytes() + brokers.get(0).space().reservedBytes() / 2);
        await().untilAsserted(() -> assertThat(owner().monitor().health().reasons())
                .anyMatch(reason -> reason.contains("disk full:"))
                .anyMatch(reason -> reason.contains("MiB can be freed")));

        disk.capacity(Long.MAX_VALUE / 2);
        await().untilAsserted(() ->
                assertThat(owner().monitor().health().reasons()).noneMatch(reason -> reason.contains("disk")));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void pagesHaveEachMessageOnceAndInOrder(int shards, boolean isRemote) throws IOException {
        start(shards, isRemote);
        List<String> sent = fill(11);
        assertThat(owner().topics().get("orders").messages()).isEqualTo(sent.size());
        for (boolean newestFirst : new boolean[] {true, false}) {
            for (int limit : new int[] {1, 4, 11, 100}) {
                var query =
                        new MessageQuery("orders", null, newestFirst, null, null, null, MessageQuery.Filter.ALL, 100);
                List<MessageView> seen = pages(page -> owner().messages().browse(query, page), limit);
                assertThat(seen)
                        .extracting(message -> new String(message.body(), StandardCharsets.UTF_8))
                        .containsExactlyInAnyOrderElementsOf(sent);
                Comparator<MessageView> oldestFirst = Comparator.comparing(MessageView::stored);
                assertThat(seen).isSortedAccordingTo(newestFirst ? oldestFirst.reversed() : oldestFirst);
            }
        }
        assertThat(pages(page -> owner().topics().partitions("orders", page), 3))
                .hasSize(2 * shards)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void aChangeIsAuditedOnceAndSoIsItsRefusal(int shards, boolean isRemote) throws IOException {
        start(shards, isRemote);
        owner().topics().create("orders", TWO_PARTITIONS);
        owner().accounts()
                .put(
                        "root",
                        new AccountChange(Role.ADMIN, null, "a good password", null, null),
                        AccountAdmin.Mode.CREATE);
        owner().accounts().put("eve", new AccountChange(Role.READER, null, null, null, null), AccountAdmin.Mode.CREATE);
        ServerAdmin eve = admin.as(new AdminCaller(node.authentication().currentPrincipal("eve"), HOST, "eve"));
        assertThat(eve.topics().get("orders").partitions()).isEqualTo(2);
        assertRejected(() -> eve.topics().delete("orders"), "not-permitted");
        assertRejected(() -> eve.shard("broker-0").cluster().offerWrites(false), "not-permitted");
        ServerAdmin stranger = admin.as(new AdminCaller(Principal.UNAUTHENTICATED, HOST, "stranger"));
        assertRejected(() -> stranger.topics().delete("orders"), "unauthenticated");
        assertRejected(() -> stranger.monitor().health(), "unauthenticated");
        owner().topics().delete("orders");

        assertThat(owner().audit().list(null, ALL).items())
                .extracting(entry -> entry.json()
                        .replaceAll(
                                ".*who\":\"(.*?)\",\"action\":\"(.*?)\",\"subject\":\"(.*?)\".*outcome\":\"(\\w+).*",
                                "$1 $2 $3 $4"))
                .containsExactly(
                        "(server) topic delete orders done",
                        "eve server writes  refused",
                        "eve topic delete orders refused",
                        "(server) user put eve done",
                        "(server) user put root done",
                        "(server) topic create orders done");
        assertThat(owner().audit().list("a good password", ALL).items()).isEmpty();
    }

    @Test
    void aGroupListsItsWholeRetryPolicy() throws IOException {
        start(1, false);
        assertThat(retryDelaysOf(Backoff.CLASSIC))
                .hasSize(16)
                .startsWith("PT10S")
                .endsWith("PT1H", "PT2H");
        assertThat(retryDelaysOf(new Backoff(null, 1_000, 60_000, 2)))
                .containsExactly("PT1S", "PT2S", "PT4S", "PT8S", "PT16S", "PT32S", "PT1M");
        assertThat(retryDelaysOf(Backoff.of(List.of(1_000L, 1_000L, 2_000L, 2_000L))))
                .containsExactly("PT1S", "PT1S", "PT2S");
        assertThat(retryDelaysOf(Backoff.of(LongStream.range(0, 254).boxed().toList())))
                .hasSize(254);
    }

    private List<String> retryDelaysOf(Backoff backoff) {
        return owner().groups()
                .put("billing", new GroupAdmin.Change(null, null, null, 3, backoff, null))
                .retryDelays();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, true"})
    void movingATimerToItsOwnTimeKeepsIt(int shards, boolean isRemote) throws IOException {
        start(shards, isRemote);
        fill(1);
        Instant due = Instant.ofEpochMilli(node.timeMs()).plus(Duration.ofHours(1));
        MessageView last = owner().messages()
                .browse(new MessageQuery("orders", null, true, null, null, null, MessageQuery.Filter.ALL, 100), ALL)
                .items()
                .get(0);
        owner().messages()
                .resend(
                        "orders",
                        last.id(),
                        new MessageAdmin.Edit(
                                null, null, Map.of(PropertyNames.TIMER_DELIVER_MS, "" + due.toEpochMilli())));
        for (Instant to : List.of(due, due.plusSeconds(60))) {
            owner().timers()
                    .move(owner().timers().next("", "", 10).messages().get(0).handle(), to);
            assertThat(owner().timers().next("", "", 10).messages())
                    .extracting(TimerAdmin.TimedMessage::deliverAt)
                    .containsExactly(to);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 2147483647", "3, -1", "3, 1001"})
    void countsAreBoundedWhicheverProtocolAsks(int shards, int count) throws IOException {
        start(shards, false);
        fill(1);
        owner().groups().put("billing", new GroupAdmin.Change(null, null, null, null, null, null));
        var query = new MessageQuery("orders", null, false, null, null, null, MessageQuery.Filter.ALL, 100);
        assertRejected(() -> owner().messages().byKey("orders", "key", count, 100), "illegal");
        assertRejected(() -> owner().messages().search("key", count, 100), "illegal");
        assertRejected(() -> owner().messages().tail(query, "", count), "illegal");
        assertRejected(() -> owner().offsets().inFlight("billing", count), "illegal");
        assertRejected(() -> owner().transactions().list(count), "illegal");
        assertRejected(() -> owner().timers().next("", "", count), "illegal");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, true"})
    void managingOneGroupDoesNotRevealTheOffsetsOfAnother(int shards, boolean isRemote) throws IOException {
        start(shards, isRemote);
        fill(1);
        owner().groups().put("mine", new GroupAdmin.Change(null, null, null, null, null, null));
        ServerAdmin eve = application("group:mine=manage", "topic:orders=receive");

        assertRejected(() -> eve.offsets().copy("mine", "billing", "orders"), "not-permitted");
    }

    @Test
    void noArgumentKeepsAChangeOutOfTheAuditLogOrBloatsIt() throws IOException {
        start(1, false);
        owner().keyValues().put("namespace", "hidden\2", "value");
        assertThat(owner().audit().list("hidden", ALL).items()).hasSize(1);

        ServerAdmin eve = application(
                IntStream.range(0, 20).mapToObj(i -> "topic:t" + i + "=send").toArray(String[]::new));
        assertThat(owner().audit().list("role application", ALL).items()).hasSize(1);

        assertRejected(() -> eve.topics().remove("x".repeat(100_000)), "not-permitted");
        assertThat(owner().audit().list("topic delete", ALL).items())
                .singleElement()
                .satisfies(entry -> assertThat(entry.json()).hasSizeLessThan(2_000));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, true"})
    void anAuditSearchIgnoresLetterCaseAndFindsEachEditOnce(int shards, boolean isRemote) throws IOException {
        start(shards, isRemote);
        int edits = fill(5).size();

        for (int limit : new int[] {1, 2, 100}) {
            assertThat(pages(page -> owner().audit().list("Message RESEND", page), limit))
                    .hasSize(edits)
                    .allMatch(entry -> entry.json().contains("\"body\":\"10 bytes\""));
        }
    }

    @Test
    void aTailOfSeveralShardsKeepsItsLimitAndLosesNothing() throws IOException {
        start(3, true);
        List<String> sent = fill(4);
        var query = new MessageQuery("orders", null, false, null, null, null, MessageQuery.Filter.ALL, 100);
        var tail = new MessageAdmin.Tail(List.of(), "0-0~0-0~0-0", true);

        List<String> read = new ArrayList<>();
        while (tail.isBehind()) {
            tail = owner().messages().tail(query, tail.cursor(), 2);
            assertThat(tail.items()).hasSize(2);
            tail.items().forEach(message -> read.add(new String(message.body(), StandardCharsets.UTF_8)));
        }

        assertThat(read).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void messagesWithADelayLevelAreCountedUntilTheyAreDeliveredOrTheirTopicIsDeleted() throws IOException {
        start(1, false);
        fill(1);
        String seed = owner().messages()
                .byKey(AuditAdmin.TOPIC, "seed", 1, 0)
                .getFirst()
                .id();
        Consumer<String> send = level -> owner().messages()
                .resend(AuditAdmin.TOPIC, seed, new MessageAdmin.Edit("orders", null, Map.of("DELAY", level)));

        List.of("18", "17", "1").forEach(send);
        await().untilAsserted(() -> assertThat(owner().timers().counts()).isEqualTo(Map.of("orders", 2L)));
        send.accept("18");
        assertThat(owner().monitor().stats().timedMessages()).isEqualTo(3);

        owner().topics().delete("orders");
        assertThat(owner().timers().counts()).isEmpty();
    }

    @Test
    void anAuditEntryNamesItsShardAndShowsSettingsAsText() throws IOException {
        start(3, false);
        var delays = new GroupAdmin.Change(null, null, null, null, GroupAdmin.Backoff.of(List.of(1_000L)), null);
        owner().groups().put("billing", delays);
        owner().shard("broker-1").cluster().offerWrites(true);

        assertThat(owner().audit().list(null, ALL).items())
                .extracting(entry -> entry.json())
                .satisfiesExactly(
                        writes -> assertThat(writes).contains("\"broker\":\"broker-1\""),
                        group -> assertThat(group).contains("[1000] ms").doesNotContain("Backoff", "broker"));
    }

    @Test
    void propertiesCountTowardsTheSizeOfAPage() throws IOException {
        start(1, false);
        fill(1);
        Map<String, String> properties = new HashMap<>(Map.of(PropertyNames.KEYS, "many"));
        IntStream.range(0, 3_000).forEach(i -> properties.put("p" + i, "v"));
        resendSeed("orders", 30, new byte[1], properties);
        var query = new MessageQuery("orders", null, false, null, null, null, MessageQuery.Filter.ALL, 0);

        assertThat(owner().messages().browse(query, ALL).items()).hasSizeBetween(2, 15);
        assertThat(pages(page -> owner().messages().browse(query, page), 1_000)).hasSize(31);
        assertThat(owner().messages().byKey("orders", "many", 1_000, 0)).hasSizeBetween(2, 15);
    }

    @Test
    void aSearchOfAllTopicsIsNoLargerThanAPage() throws IOException {
        start(1, false);
        fill(1);
        for (int i = 0; i < 4; i++) {
            owner().topics().create("t" + i, TWO_PARTITIONS);
            resendSeed("t" + i, 10, new byte[256 * 1024], Map.of(PropertyNames.KEYS, "large"));
        }

        assertThat(owner().messages().search("large", 1_000, Integer.MAX_VALUE)).hasSize(16);
        assertThat(owner().messages().search("large", 1_000, 100)).hasSize(40);
    }

    @Test
    void searchByOffsetIdIgnoresTheSamePositionInOtherShards() throws IOException {
        start(3, false);
        fill(3);
        var query = new MessageQuery("orders", null, false, null, null, null, MessageQuery.Filter.ALL, 0);
        List<MessageView> all = owner().messages().browse(query, ALL).items();
        assertThat(all).hasSize(9);

        for (MessageView message : all) {
            assertThat(owner().messages().search(message.offsetId(), 10, 0))
                    .extracting(MessageView::id)
                    .containsExactly(message.id());
            MessageView other = all.stream()
                    .filter(each -> !each.broker().equals(message.broker()))
                    .findFirst()
                    .orElseThrow();
            String samePosition =
                    other.offsetId().substring(0, 16) + message.offsetId().substring(16);
            assertThat(owner().messages().search(samePosition, 10, 0))
                    .extracting(MessageView::id)
                    .doesNotContain(message.id());
        }
    }

    private void resendSeed(String topic, int count, byte[] body, Map<String, String> properties) {
        MessageAdmin messages = owner().messages();
        String seed = messages.byKey(AuditAdmin.TOPIC, "seed", 1, 0).get(0).id();
        for (int i = 0; i < count; i++) {
            messages.resend(AuditAdmin.TOPIC, seed, new MessageAdmin.Edit(topic, body, properties));
        }
    }

    private ServerAdmin application(String... grants) {
        AccountAdmin accounts = owner().accounts();
        accounts.put(
                "root", new AccountChange(Role.ADMIN, null, "a good password", null, null), AccountAdmin.Mode.CREATE);
        List<Grant> parsed = Stream.of(grants).map(Grant::parse).toList();
        accounts.put("eve", new AccountChange(Role.APPLICATION, null, null, null, parsed), AccountAdmin.Mode.CREATE);
        return admin.as(new AdminCaller(node.authentication().currentPrincipal("eve"), HOST, "eve"));
    }

    @Test
    void aShardWithoutALeaderIsNamedAsMissing() throws IOException {
        start(3, true);
        fill(2);
        node.router().shard(1).follow(null);
        ServerAdmin owner = owner();
        assertThat(owner.topics().get("orders").messages()).isEqualTo(4);
        assertThat(owner.missingShards()).containsExactly("broker-1");
        assertThat(owner.monitor().health().reasons())
                .singleElement()
                .asString()
                .startsWith("broker-1: ");
        assertRejected(() -> owner.messages().get("orders", "unknown"), AdminException.SHARD_UNREACHABLE);
    }

    @Test
    void nothingIsPlannedOrDestroyedWhileAShardIsUnreachable() throws IOException {
        start(3, true);
        fill(1);
        var latest = new OffsetAdmin.Target("orders", null, OffsetAdmin.Edge.LATEST, null, null);
        owner().groups().put("billing", GroupAdmin.Change.NONE);
        owner().offsets()
                .reset("billing", new OffsetAdmin.Target("orders", null, OffsetAdmin.Edge.EARLIEST, null, null));
        owner().groups().put("ahead", GroupAdmin.Change.NONE);
        owner().offsets().reset("ahead", latest);
        List<NumberedOffset> ends = PurgePlan.of(owner(), "orders").ends();
        node.router().shard(1).follow(null);

        List<Consumer<ServerAdmin>> plans = List.of(
                all -> PurgePlan.of(all, "orders"),
                all -> RetentionPlan.of(all, "orders", Map.of("retention.time", "1h")),
                all -> ServerRetentionPlan.of(all, 1, 0),
                all -> GroupDeletionPlan.of(all, "billing"),
                all -> new UnusedHolders(Set.of(UnusedHolders.Kind.GROUP), "", 1, 10).find(all),
                all -> GroupDeletionPlan.ofTopic(all, "billing", "orders"),
                all -> all.offsets().preview("billing", latest),
                all -> all.deadLetters().spans("billing"));
        plans.forEach(plan -> assertRejected(() -> plan.accept(owner()), AdminException.SHARD_UNREACHABLE));
        List<Consumer<ServerAdmin>> changes = List.of(
                all -> all.topics().deleteWithin("orders", 2),
                all -> all.topics().delete("orders"),
                all -> all.shard("broker-0").topics().remove("orders"),
                all -> all.topics().purge("orders"),
                all -> all.topics().purgeWithin("orders", ends),
                all -> all.groups().deleteUnused("billing", Instant.EPOCH),
                all -> all.groups().delete("billing"),
                all -> all.shard("broker-0").groups().remove("billing", true),
                all -> all.groups().removeTopic("billing", "orders"),
                all -> all.offsets().reset("billing", latest),
                all -> all.offsets().copy("billing", "ahead", null),
                all -> all.deadLetters().startRetry("billing", new DeadLetterAdmin.Redrive(null, 100, null)),
                all -> all.deadLetters().purge("billing"));
        for (Consumer<ServerAdmin> change : changes) {
            assertThatThrownBy(() -> change.accept(owner()))
                    .hasMessageContainingAll("broker-1", "nothing was changed")
                    .extracting("kind", "code")
                    .containsExactly(AdminException.Kind.BUSY, AdminException.SHARD_UNREACHABLE);
        }

        node.router().shard(1).follow(led.get(1));
        assertThat(owner().topics().get("orders"))
                .extracting("messages", "writable")
                .containsExactly(3L, true);
        assertThat(owner().groups().get("billing").lagMessages()).isEqualTo(3);
    }

    @Test
    void aMessageThatArrivesDuringABoundedDeletionIsCountedOrRejected() throws IOException {
        start(3, false);
        fill(1);
        var counts = new AtomicInteger();
        Runnable sendAfterEachCount = () -> {
            if (counts.incrementAndGet() == 1) {
                resendSeed("orders", 1, new byte[1], Map.of());
            } else {
                assertThatThrownBy(() -> resendSeed("orders", 1, new byte[1], Map.of()))
                        .hasMessageContaining("not writable");
            }
        };

        assertThatThrownBy(() -> new BoundedDeletion("orders", 3)
                        .closeAndApply(owner().topics(), owner().timers(), sendAfterEachCount))
                .hasMessageContaining("now has 4 messages");

        assertThat(owner().topics().get("orders"))
                .extracting("messages", "writable")
                .containsExactly(4L, true);
        assertRejected(() -> owner().shard("broker-0").topics().deleteWithin("orders", 3), "illegal");
        assertRejected(() -> owner().topics().deleteWithin("orders", 3), "illegal");
        assertRejected(() -> application().topics().deleteWithin("orders", 4), "not-permitted");
        assertThat(owner().topics().deleteWithin("orders", 4).messages()).isEqualTo(4);
        assertRejected(() -> owner().topics().get("orders"), "unknown-topic");
    }

    @Test
    void theBoundCountsMessagesWithADelayLevel() throws IOException {
        start(1, false);
        fill(0);
        resendSeed("orders", 2, new byte[1], Map.of(PropertyNames.DELAY_LEVEL, "18"));

        assertRejected(() -> owner().topics().deleteWithin("orders", 1), "illegal");
        assertThat(owner().topics().deleteWithin("orders", 2).messages()).isZero();
    }

    @Test
    void theBoundOfADeadLetterTopicCoversAllShards() throws IOException {
        start(2, false);
        fill(0);
        for (String broker : owner().shards()) {
            AdminAreas shard = owner().shard(broker);
            shard.topics().put("%DLQ%billing", TWO_PARTITIONS);
            String seed = shard.messages()
                    .byKey(AuditAdmin.TOPIC, "seed", 1, 0)
                    .get(0)
                    .id();
            shard.messages().resend(AuditAdmin.TOPIC, seed, new MessageAdmin.Edit("%DLQ%billing", null, null));
        }

        assertRejected(() -> owner().topics().deleteWithin("%DLQ%billing", 1), "illegal");
        assertThat(owner().topics().deleteWithin("%DLQ%billing", 2).messages()).isEqualTo(2);
        assertRejected(() -> owner().topics().get("%DLQ%billing"), "unknown-topic");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aDeletionThatAShardReplicatesLateSparesTheRecreatedTopic(boolean isRemote, boolean isOnFirstShard)
            throws IOException {
        start(3, isRemote);
        fill(1);
        isReplicating = false;

        assertThat((isOnFirstShard ? owner().shard("broker-0") : owner())
                        .topics()
                        .remove("orders"))
                .isTrue();
        ServerAdmin creator = owner();
        assertThat(creator.topics().create("orders", TWO_PARTITIONS).messages()).isZero();
        assertThat(creator.missingShards()).isEmpty();
        String seed = owner().shard("broker-1")
                .messages()
                .byKey(AuditAdmin.TOPIC, "seed", 1, 0)
                .get(0)
                .id();
        owner().shard("broker-1")
                .messages()
                .resend(AuditAdmin.TOPIC, seed, new MessageAdmin.Edit("orders", null, null));
        boolean _ = led.get(1).adminExecutor().callAs(Principal.OWNER, service -> {
            new MetadataReplicator(brokers.get(0)::catalog, System::currentTimeMillis).work(service);
            return true;
        });

        assertThat(owner().topics().get("orders").messages()).isEqualTo(1);
    }

    @Test
    void aDelayedChangeOfAnyKindCannotFollowALaterOne() throws IOException {
        start(1, true);
        AdminDispatcher.Server leader = leaderAdmin.dispatcher().server(led.get(0));
        var earliest = new OffsetAdmin.Target("orders", null, OffsetAdmin.Edge.EARLIEST, null, null);
        List<Function<AdminAreas, ?>> changes = List.of(
                areas -> areas.topics().put("billing", TWO_PARTITIONS),
                areas -> areas.groups().remove("billing", true),
                areas -> areas.offsets().reset("billing", earliest),
                areas -> areas.deadLetters().purge("billing"),
                areas -> areas.accounts().delete("billing"),
                areas -> areas.keyValues().remove("billing", "key"));
        long delayed = leader.issueToken();
        owner().groups().put("billing", new GroupAdmin.Change(null, null, null, null, null, null));

        for (Function<AdminAreas, ?> change : changes) {
            assertRejected(
                    () -> leader.invoke(
                            Principal.OWNER, "", AdminCaller.OWNER.address(), AdminCall.of(change), delayed),
                    ChangeOrder.FENCED);
        }
    }

    @Test
    void aDelayedOrRepeatedPurgeIsFenced() throws IOException {
        start(1, true);
        fill(1);
        AdminDispatcher.Server leader = leaderAdmin.dispatcher().server(led.get(0));
        AdminCall purge = AdminCall.of(areas -> areas.topics().purge("orders"));
        long delayed = leader.issueToken();
        long repeated = leader.issueToken();
        assertThat(leader.invoke(Principal.OWNER, "", AdminCaller.OWNER.address(), purge, repeated))
                .isEqualTo(1L);
        resendSeed("orders", 2, new byte[1], Map.of());

        for (long token : new long[] {delayed, repeated, 1, Long.MAX_VALUE}) {
            assertRejected(
                    () -> leader.invoke(Principal.OWNER, "", AdminCaller.OWNER.address(), purge, token),
                    ChangeOrder.FENCED);
        }

        assertThat(owner().topics().get("orders").messages()).isEqualTo(2);
        assertThat(owner().topics().purge("orders")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void anUpdateDoesNotRestoreATopicThatIsDeletedAtTheSameTime(boolean isRemote) throws IOException {
        start(1, isRemote);
        var change = new TopicAdmin.Change(3, null, null, null, null, null);
        for (int round = 0; round < 50; round++) {
            owner().topics().create("orders", TWO_PARTITIONS);
            var gate = new Phaser(2);
            CompletableFuture<Boolean> updated = CompletableFuture.supplyAsync(
                    () -> {
                        gate.arriveAndAwaitAdvance();
                        return AdminException.runIfFound(() -> owner().topics().update("orders", change));
                    },
                    task -> new Thread(task).start());
            gate.arriveAndAwaitAdvance();
            owner().topics().remove("orders");
            var _ = updated.join();

            assertRejected(() -> owner().topics().get("orders"), "unknown-topic");
        }
    }

    private static void assertRejected(Runnable call, String code) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        AdminException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(code));
    }

    private static <T> List<T> pages(Function<Page.Request, Page<T>> read, int limit) {
        List<T> all = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            Page<T> page = read.apply(new Page.Request(cursor, limit));
            assertThat(page.items()).hasSizeLessThanOrEqualTo(limit);
            all.addAll(page.items());
            cursor = page.next();
        }
        return all;
    }

    @Test
    void onlyOneConcurrentTopicCreationSucceeds() throws IOException {
        start(1, false);
        for (int round = 0; round < 50; round++) {
            String name = "raced" + round;
            var gate = new Phaser(2);
            List<CompletableFuture<String>> results = Stream.of(1, 2)
                    .map(partitions -> CompletableFuture.supplyAsync(
                                    () -> {
                                        var change = new TopicAdmin.Change(partitions, null, null, null, null, null);
                                        gate.arriveAndAwaitAdvance();
                                        return owner().topics().create(name, change);
                                    },
                                    task -> new Thread(task).start())
                            .handle((topic, failure) ->
                                    failure == null ? "created " + topic.partitions() : failure.getMessage()))
                    .toList();

            assertThat(results.stream().map(CompletableFuture::join).toList())
                    .satisfiesExactlyInAnyOrder(
                            first -> assertThat(first)
                                    .isEqualTo("created "
                                            + owner().topics().get(name).partitions()),
                            second -> assertThat(second).contains("one that does not exist yet"));
        }
    }

    private ServerAdmin owner() {
        return admin.as(AdminCaller.OWNER);
    }

    /** Stores messages in each shard, as edited copies of one of its audit entries, and returns their bodies. */
    private List<String> fill(int each) {
        owner().topics().create("orders", TWO_PARTITIONS);
        led.forEach(new AuditRequest("seed", "seed", "test", Map.of())::appendTo);
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < each; i++) {
            for (String broker : owner().shards()) {
                MessageAdmin messages = owner().shard(broker).messages();
                String seed =
                        messages.byKey(AuditAdmin.TOPIC, "seed", 1, 0).get(0).id();
                String body = broker + " " + i;
                messages.resend(
                        AuditAdmin.TOPIC,
                        seed,
                        new MessageAdmin.Edit("orders", body.getBytes(StandardCharsets.UTF_8), null));
                bodies.add(body);
            }
        }
        return bodies;
    }

    private void start(int shards, boolean isRemote) throws IOException {
        for (int number = 0; number < shards; number++) {
            brokers.add(open(number, shards));
        }
        brokers.get(0).authentication().configure(AccessMode.AUTO, SecretKeys.NONE, new PlainHashing());
        admin = start(IntStream.range(0, shards)
                .mapToObj(number -> ShardHandle.unreplicated(number, "broker-" + number))
                .toList());
        for (int number = 0; number < shards; number++) {
            var host = HostAddress.of(new byte[] {127, 0, 0, 1}, HOST.port() + 10 * number);
            led.add(node.lead(
                    number,
                    brokers.get(number),
                    new ShardIdentity("c", "broker-" + number, host.toString(), host, new CreationRules(true, true))));
        }
        for (LocalShard shard : led.subList(1, shards)) {
            var replicator = new MetadataReplicator(brokers.get(0)::catalog, System::currentTimeMillis);
            shard.adminExecutor().schedulePeriodic(20, service -> {
                if (isReplicating) {
                    replicator.work(service);
                }
            });
        }
        leaderAdmin = admin;
        if (isRemote) {
            admin = start(IntStream.range(0, shards)
                    .mapToObj(number -> ShardHandle.replicated(
                            number,
                            "broker-" + number,
                            brokers.get(number)::catalog,
                            () -> 20 * System.nanoTime())) // shortens the wait for a leader
                    .toList());
            led.forEach(shard -> node.router().shard(shard.number()).follow(shard));
        }
    }

    private NodeAdmin start(List<ShardHandle> handles) {
        Broker first = brokers.get(0);
        node = new Node(
                new ShardRouter(handles), first.authentication(), first.memory(), first.readers(), first.clock());
        NodeAdmin started = new NodeAdmin(
                node, new AdminSettings(number -> directory, 0, false, false, 10, List::of), AdminServices.NONE);
        closers.push(node::close);
        closers.push(started::close);
        return started;
    }

    private Broker open(int number, int shards) throws IOException {
        CommittedReplies replies = new CommittedReplies();
        var disk = new FaultyDisk(number);
        disks.add(disk);
        Shard shard = Shard.open(
                ShardSettings.of(LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096), ShardSettings.Flush.ASYNC),
                disk.root(),
                System::currentTimeMillis,
                System::nanoTime,
                new ShardListener() {
                    @Override
                    public void batchCompleted() {
                        replies.flush();
                    }
                });
        shard.start();
        Broker broker = new Broker(shard, new Membership(System::nanoTime), replies, System::currentTimeMillis);
        broker.setPeerShards(() -> IntStream.range(0, shards)
                .filter(other -> other != number)
                .mapToObj(other -> new PeerShard(
                        other, "broker-" + other, "", "", 0, brokers.get(other).catalog()))
                .toList());
        closers.push(shard::close);
        closers.push(broker::close);
        return broker;
    }

    private static final class PlainHashing implements PasswordHashing {
        @Override
        public String hash(String password) {
            return Integer.toString(password.hashCode());
        }

        @Override
        public boolean matches(String password, String hash) {
            return hash(password).equals(hash);
        }
    }
}
