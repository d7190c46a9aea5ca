package io.ternmq.server.kafka;

import static io.ternmq.server.kafka.KafkaSaslTest.login;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Credentials;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.server.PatientClient;
import io.ternmq.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ACLs, SCRAM credentials and certificates, through Kafka's admin client. */
class KafkaAclTest {
    private static final String SECRET = "the-secret";

    @TempDir
    private static Path folder;

    private static KafkaSetup server;
    private static Admin root;
    private static PemFiles own;
    private static PemFiles device;
    private static PemFiles stranger;
    private static PemFiles visitor;

    @BeforeAll
    static void start() throws Exception {
        long nowMs = System.currentTimeMillis();
        own = PemFiles.make(folder, "localhost", nowMs);
        device = PemFiles.ofUser(folder, "device", nowMs);
        stranger = PemFiles.ofUser(folder, "stranger", nowMs);
        visitor = PemFiles.ofUser(folder, "visitor/eu", nowMs);
        Path authorities = Files.writeString(
                folder.resolve("authorities"),
                Files.readString(device.certificate())
                        + Files.readString(stranger.certificate())
                        + Files.readString(visitor.certificate()));
        server = KafkaSetup.server(
                folder,
                2,
                "tls.certificate=" + own.certificate(),
                "tls.key=" + own.key(),
                "kafka.certificate-login=true",
                "tls.required=false",
                "tls.client-authorities=" + authorities);
        tern("user create root --role admin --save " + folder.resolve("root") + " --secret-file "
                + Files.writeString(folder.resolve("secret"), SECRET));
        root = admin("root");
        root.createTopics(List.of(topic("orders"), topic("salaries"))).all().get();
    }

    @AfterAll
    static void stop() {
        root.close();
        server.close();
    }

    @Test
    void singleAclsReadBackAsWrittenAndAreDeletedOneByOne() throws Exception {
        List<AclBinding> written = new ArrayList<>();
        written.addAll(acls("tf", "TOPIC LITERAL a.b", DESCRIBE, ALL, CREATE, READ, WRITE, DESCRIBE_CONFIGS));
        written.addAll(acls("tf", "TOPIC PREFIXED a.", READ));
        written.addAll(acls("tf", "TOPIC LITERAL *", DESCRIBE));
        written.addAll(acls("tf", "GROUP PREFIXED my group/", DESCRIBE, READ));
        written.addAll(acls("tf", "TRANSACTIONAL_ID LITERAL 100% a.b", WRITE, DESCRIBE));
        written.addAll(acls("tf", "CLUSTER LITERAL kafka-cluster", IDEMPOTENT_WRITE));
        for (Future<?> result :
                written.stream().map(acl -> root.createAcls(List.of(acl)).all()).toList()) {
            result.get();
        }
        for (PatternType type :
                List.of(PatternType.ANY, PatternType.MATCH, PatternType.LITERAL, PatternType.PREFIXED)) {
            for (String name : Arrays.asList(null, "a.b", "a.", "*", "other")) {
                var filter = new AclBindingFilter(
                        new ResourcePatternFilter(ResourceType.TOPIC, name, type),
                        ofUser("tf").entryFilter());
                assertThat(root.describeAcls(filter).values().get())
                        .containsExactlyInAnyOrderElementsOf(
                                written.stream().filter(filter::matches).toList());
            }
        }
        while (!written.isEmpty()) {
            assertThat(listed("tf")).containsExactlyInAnyOrderElementsOf(written);
            AclBinding next = written.remove(0);
            assertThat(root.deleteAcls(List.of(next.toFilter())).all().get()).containsExactly(next);
        }
        assertThat(listed("tf")).isEmpty();
    }

    @Test
    void aTransactionalIdNeedsARight() throws Exception {
        alter(password("bank", SCRAM_SHA_256, 4_096, SECRET)).get();
        allow("bank", "TRANSACTIONAL_ID PREFIXED bank-", WRITE);
        try (var allowed = server.producer(login("SCRAM-SHA-256", "bank", SECRET, "transactional.id=bank-1"));
                Admin bank = admin("bank")) {
            allowed.initTransactions();

            assertFail(
                    TransactionalIdAuthorizationException.class,
                    bank.fenceProducers(List.of("shop-1")).all());
        }
    }

    @Test
    void aclsAllowNoMoreThanTheySay() throws Exception {
        alter(password("shop", SCRAM_SHA_256, 4_096, SECRET)).get();
        allow("shop", "TOPIC PREFIXED shop.", WRITE, DESCRIBE, CREATE);
        allow("shop", "TOPIC LITERAL orders", DESCRIBE);
        try (Admin shop = admin("shop");
                var producer = server.producer(login("SCRAM-SHA-256", "shop", SECRET))) {
            shop.createTopics(List.of(topic("shop.carts"))).all().get();
            producer.send(new ProducerRecord<>("shop.carts", new byte[1])).get();
            assertThat(shop.listTopics().names().get()).containsExactlyInAnyOrder("orders", "shop.carts");
            assertThat(operations(shop, "shop.carts")).containsExactlyInAnyOrder(WRITE, DESCRIBE, CREATE);
            assertThat(operations(shop, "orders")).containsExactly(DESCRIBE);
            assertThat(clusterOperations(shop)).containsExactly(IDEMPOTENT_WRITE);
            assertFail(
                    TopicAuthorizationException.class,
                    producer.send(new ProducerRecord<>("orders", new byte[1])),
                    shop.deleteTopics(List.of("shop.carts")).all(),
                    shop.createTopics(List.of(topic("shopping"))).all(),
                    shop.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders")))
                            .all());
            assertFail(
                    ClusterAuthorizationException.class,
                    shop.describeAcls(AclBindingFilter.ANY).values(),
                    shop.createAcls(acls("shop", "TOPIC LITERAL *", ALL)).all(),
                    shop.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
                    shop.describeUserScramCredentials().all(),
                    shop.alterUserScramCredentials(List.of(password("x", SCRAM_SHA_256, 4_096, SECRET)))
                            .all());
        }
        assertThat(operations(root, "orders")).hasSize(8);
        assertThat(clusterOperations(root)).contains(ALTER, CREATE, DESCRIBE);
    }

    @Test
    void anAclOnEveryGroupOpensNoRetriesOrDeadLettersOfOtherTopics() throws Exception {
        alter(password("web", SCRAM_SHA_256, 4_096, SECRET)).get();
        allow("web", "GROUP LITERAL *", READ);
        allow("web", "TOPIC LITERAL clicks", READ);
        try (TernMQ queue = PatientClient.at(server.url())
                .credentials(new Credentials("root", SECRET))
                .open()) {
            for (String topic : List.of("bonuses", "clicks")) {
                root.createTopics(List.of(topic(topic))).all().get();
                try (var producer = server.producer(login("SCRAM-SHA-256", "root", SECRET));
                        var receiver = queue.receiver("payroll", topic)
                                .startAt(StartAt.EARLIEST)
                                .open()) {
                    for (int partition = 0; partition < 2; partition++) {
                        producer.send(new ProducerRecord<>(topic, partition, null, topic.getBytes(UTF_8)))
                                .get();
                        await().atMost(Duration.ofMinutes(1))
                                .until(() -> receiver.receive(1, Duration.ofMinutes(1)), leases -> !leases.isEmpty())
                                .forEach(Lease::deadLetter);
                    }
                }
            }
        }
        for (String isolation : List.of("read_committed", "read_uncommitted")) {
            try (var web = server.consumer(login(
                    "SCRAM-SHA-256", "web", SECRET, "auto.offset.reset=earliest", "isolation.level=" + isolation))) {
                web.assign(List.of(new TopicPartition("%DLQ%payroll", 0)));
                assertThat(web.poll(Duration.ofMinutes(1)))
                        .extracting(record -> new String(record.value(), UTF_8))
                        .containsOnly("clicks");
            }
        }
        try (var web = server.producer(login("SCRAM-SHA-256", "web", SECRET, "enable.idempotence=false"))) {
            assertFail(
                    TopicAuthorizationException.class,
                    web.send(new ProducerRecord<>("%RETRY%payroll", 0, null, new byte[1])));
        }
    }

    @Test
    void deleteAndDescribeOnTheClusterNeedNoOtherOperation() throws Exception {
        alter(password("team", SCRAM_SHA_256, 4_096, SECRET)).get();
        List<AclBinding> written = new ArrayList<>(acls("team", "TOPIC PREFIXED team.", READ, WRITE, CREATE, DELETE));
        written.addAll(acls("team", "GROUP PREFIXED team.", READ, DELETE));
        written.addAll(acls("team", "CLUSTER LITERAL kafka-cluster", DESCRIBE));
        root.createAcls(written).all().get();
        var partition = new TopicPartition("team.a", 1);
        try (Admin team = admin("team")) {
            assertThat(team.describeAcls(ofUser("team")).values().get()).containsExactlyInAnyOrderElementsOf(written);
            assertThat(tern("grant add team --keep --view team.*"))
                    .contains("topic:team.*=delete", "cluster=describe")
                    .doesNotContain("removed");
            team.createTopics(List.of(topic("team.a"))).all().get();
            assertThat(operations(team, "team.a")).containsExactlyInAnyOrder(READ, WRITE, CREATE, DELETE, DESCRIBE);
            assertThat(clusterOperations(team)).containsExactlyInAnyOrder(DESCRIBE, IDEMPOTENT_WRITE);
            assertThat(team.describeLogDirs(List.of(
                                    team.describeCluster().controller().get().id()))
                            .allDescriptions()
                            .get())
                    .hasSize(1);
            assertFail(
                    TopicAuthorizationException.class,
                    team.createPartitions(Map.of("team.a", NewPartitions.increaseTo(4)))
                            .all(),
                    team.deleteTopics(List.of("orders")).all());
            assertFail(
                    ClusterAuthorizationException.class,
                    team.deleteAcls(List.of(ofUser("team"))).all());

            team.alterConsumerGroupOffsets(
                            "team.g",
                            Map.of(
                                    partition,
                                    new OffsetAndMetadata(0),
                                    new TopicPartition("team.a", 0),
                                    new OffsetAndMetadata(0)))
                    .all()
                    .get();
            team.deleteConsumerGroupOffsets("team.g", Set.of(partition)).all().get();
            team.deleteConsumerGroups(List.of("team.g")).all().get();
            team.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(0)))
                    .all()
                    .get();
            team.deleteTopics(List.of("team.a")).all().get();
        }
        assertThat(tern("grant add team --receive team.*")).contains("removed topic:team.*=delete");
    }

    @Test
    void aGroupIsDescribedWithWhatItsAclsAllow() throws Exception {
        alter(password("monitor", SCRAM_SHA_256, 4_096, SECRET)).get();
        allow("monitor", "GROUP LITERAL billing", DESCRIBE);
        root.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        var options = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
        try (Admin monitor = admin("monitor")) {
            var groups = monitor.describeConsumerGroups(List.of("billing"), options)
                    .all()
                    .get();
            assertThat(groups.get("billing").authorizedOperations()).containsExactly(DESCRIBE);
        }
    }

    @ParameterizedTest
    @CsvSource({"converted, true", "mixed, false"})
    void aClassicMemberIsAssignedNoTopicThatItMayNotView(String name, boolean isClassicFirst) throws Exception {
        alter(password(name, SCRAM_SHA_256, 4_096, SECRET)).get();
        allow(name, "GROUP LITERAL " + name, READ);
        allow(name, "TOPIC LITERAL orders", READ);
        try (var classic = member(name, "classic");
                var incremental = member(name, "consumer")) {
            classic.subscribe(List.of("orders", "salaries"));
            incremental.subscribe(List.of("orders"));
            var first = isClassicFirst ? classic : incremental;
            var second = isClassicFirst ? incremental : classic;
            // The admin client tries one request for each protocol, and misses a group that is converted in between.
            var polling = await().atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .ignoreExceptionsMatching(failure -> failure instanceof TopicAuthorizationException
                            || failure.getCause() instanceof GroupIdNotFoundException);
            polling.until(() -> {
                first.poll(Duration.ofMillis(100));
                return !first.assignment().isEmpty();
            });
            var members = polling.until(
                    () -> {
                        second.poll(Duration.ofMillis(100));
                        return root.describeConsumerGroups(List.of(name))
                                .all()
                                .get()
                                .get(name)
                                .members();
                    },
                    all -> all.size() == 2);
            assertThat(members)
                    .flatMap(member -> member.targetAssignment().orElseThrow().topicPartitions())
                    .containsExactlyInAnyOrder(new TopicPartition("orders", 0), new TopicPartition("orders", 1));
            allow(name, "TOPIC LITERAL salaries", DESCRIBE);
            polling.until(() -> !classic.partitionsFor("salaries").isEmpty()); // or closing could report the denial
        }
    }

    private static KafkaConsumer<byte[], byte[]> member(String name, String protocol) {
        return server.consumer(login(
                "SCRAM-SHA-256",
                name,
                SECRET,
                "group.id=" + name,
                "group.protocol=" + protocol,
                "enable.auto.commit=false",
                "retry.backoff.ms=500"));
    }

    @Test
    void grantsAndAclsAreTheSameRights() throws Exception {
        allow("both", "TOPIC LITERAL orders", READ, DESCRIBE);
        assertThat(tern("grant add both --transactional-id pay-* --publish a/b"))
                .contains("topic:orders=receive", "transaction:pay-*=send");
        assertThat(listed("both")).hasSize(3).containsAll(acls("both", "TRANSACTIONAL_ID PREFIXED pay-", WRITE));

        tern("grant remove both --transactional-id pay-*");
        assertThat(tern("grant add both --keep --send orders"))
                .contains("topic:orders=send,receive")
                .doesNotContain("removed");
        assertThat(tern("grant add both --manage orders")).contains("removed topic:orders=send,receive");
        var manage = acls("both", "TOPIC LITERAL orders", CREATE, DELETE, ALTER, ALTER_CONFIGS);
        assertThatThrownBy(root.deleteAcls(List.of(manage.get(1).toFilter())).all()::get)
                .hasMessageContaining("one right, manage");
        assertThat(root.deleteAcls(List.of(ofUser("both"))).all().get()).containsExactlyInAnyOrderElementsOf(manage);
        assertThat(tern("grant add both --view v --create c --view-group g"))
                .contains("has mqtt:a/b=send topic:c=create topic:v=view group:g=view");
        assertThat(tern("audit")).containsPattern("root.*user grant.*both.*READ, DESCRIBE");
    }

    @ParameterizedTest
    @CsvSource({
        "User:no, 10.0.0.1, TOPIC LITERAL a, READ, host: 10.0.0.1",
        "User:ANONYMOUS, *, TOPIC LITERAL a, READ, principal: User:ANONYMOUS",
        "Group:no, *, TOPIC LITERAL a, READ, principal: Group:no",
        "User:a/b, *, TOPIC LITERAL a, READ, a/b",
        "User:no, *, TOPIC LITERAL a*, READ, resource name",
        "User:no, *, TOPIC PREFIXED *, READ, resource name",
        "User:no, *, GROUP PREFIXED a%, READ, resource name",
        "User:no, *, TOPIC LITERAL a b, READ, a b",
        "User:no, *, TOPIC LITERAL a, ALTER, one right",
        "User:no, *, GROUP LITERAL a, WRITE, some of",
        "User:no, *, CLUSTER LITERAL kafka-cluster, ALTER, --role",
        "User:no, *, DELEGATION_TOKEN LITERAL a, DESCRIBE, of type 6"
    })
    void aRuleThatNoGrantEqualsIsRejected(
            String principal, String host, String resource, AclOperation operation, String reason) throws Exception {
        var acl = new AclBinding(
                resource(resource), new AccessControlEntry(principal, host, operation, AclPermissionType.ALLOW));
        assertThatThrownBy(root.createAcls(List.of(acl)).all()::get)
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(reason);
        assertThat(listed("no")).isEmpty();
    }

    @Test
    void anAllowIsNotStoredWithoutTheDenyNextToIt() throws Exception {
        AclBinding allow = acls("no", "TOPIC LITERAL *", READ).get(0);
        AclBinding deny = denials("root", "TOPIC LITERAL salaries", READ).get(0);
        assertThatThrownBy(root.createAcls(List.of(allow, deny)).values().get(allow)::get)
                .hasMessageContaining("the role admin of root wins over DENY rules");
        assertThat(listed("no")).isEmpty();
    }

    @Test
    void denyRulesWildcardsAndDistinguishedNamesReadBackAsWritten() throws Exception {
        List<AclBinding> written = new ArrayList<>();
        for (String user : List.of("*", "CN=db/eu 100%,OU=R\\+D,O=Acme\\, Inc.,C=DE")) {
            written.addAll(acls(user, "TOPIC PREFIXED rt.", READ, WRITE));
            written.addAll(denials(user, "TOPIC PREFIXED rt.", WRITE, ALTER, ALL));
            written.addAll(denials(user, "GROUP LITERAL rt group", READ));
            written.addAll(denials(user, "TRANSACTIONAL_ID PREFIXED rt", WRITE));
            written.addAll(denials(user, "CLUSTER LITERAL kafka-cluster", ALTER));
        }
        Collection<AclBinding> others =
                root.describeAcls(AclBindingFilter.ANY).values().get();
        root.createAcls(written).all().get();
        var denied = new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter("User:*", null, AclOperation.ANY, AclPermissionType.DENY));
        assertThat(root.describeAcls(denied).values().get())
                .containsExactlyInAnyOrderElementsOf(
                        written.stream().filter(denied::matches).toList());
        assertThat(tern("user list")).contains("deny:topic:rt.*=all,write,alter", "deny:cluster=alter");
        while (!written.isEmpty()) {
            assertThat(root.describeAcls(AclBindingFilter.ANY).values().get())
                    .filteredOn(acl -> !others.contains(acl))
                    .containsExactlyInAnyOrderElementsOf(written);
            AclBinding next = written.remove(0);
            assertThat(root.deleteAcls(List.of(next.toFilter())).all().get()).containsExactly(next);
        }
        assertThat(listed("*")).isEmpty();
    }

    @Test
    void aDenyRuleWinsOverEveryAllowRule() throws Exception {
        alter(password("intern", SCRAM_SHA_256, 4_096, SECRET)).get();
        root.createTopics(List.of(topic("hr.news"), topic("hr.pay"), topic("hr.secret"), topic("hr.frozen")))
                .all()
                .get();
        List<AclBinding> rules = new ArrayList<>(acls("*", "TOPIC PREFIXED hr.", ALL));
        rules.addAll(denials("*", "TOPIC LITERAL hr.frozen", WRITE, DELETE));
        rules.addAll(denials("intern", "TOPIC LITERAL hr.pay", READ));
        rules.addAll(denials("intern", "TOPIC PREFIXED hr.s", ALL));
        root.createAcls(rules).all().get();
        try (Admin intern = admin("intern");
                var producer = server.producer(login("SCRAM-SHA-256", "intern", SECRET, "enable.idempotence=false"));
                var consumer =
                        server.consumer(login("SCRAM-SHA-256", "intern", SECRET, "auto.offset.reset=earliest"))) {
            assertThat(intern.listTopics().names().get()).containsExactlyInAnyOrder("hr.news", "hr.pay", "hr.frozen");
            producer.send(new ProducerRecord<>("hr.news", 0, null, new byte[1])).get();
            producer.send(new ProducerRecord<>("hr.pay", 0, null, new byte[1])).get();
            assertFail(
                    TopicAuthorizationException.class,
                    producer.send(new ProducerRecord<>("hr.frozen", new byte[1])),
                    intern.deleteTopics(List.of("hr.frozen")).all());
            consumer.assign(List.of(new TopicPartition("hr.news", 0)));
            assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
            consumer.assign(List.of(new TopicPartition("hr.pay", 0)));
            assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(TopicAuthorizationException.class);
            assertThat(operations(root, "hr.frozen")).contains(WRITE, DELETE);

            root.deleteAcls(List.of(rules.get(1).toFilter())).all().get();
            producer.send(new ProducerRecord<>("hr.frozen", new byte[1])).get();
        } finally {
            root.deleteAcls(List.of(ofUser("*"))).all().get();
        }
    }

    @Test
    void aProducerThatMayNotCreateItsTopicIsToldSoWhileAConsumerWaitsForIt() throws Exception {
        tern("user create writer --secret-file " + folder.resolve("secret"));
        allow("writer", "TOPIC PREFIXED written.", WRITE);
        allow("writer", "TOPIC PREFIXED awaited.", READ);
        String[] login = login("SCRAM-SHA-256", "writer", SECRET);
        try (var producer = server.producer(login);
                var consumer = server.consumer(login)) {
            assertFail(
                    TopicAuthorizationException.class, producer.send(new ProducerRecord<>("written.us", new byte[1])));
            assertThat(consumer.partitionsFor("awaited.us")).isEmpty();
        }
    }

    @Test
    void aDenyRuleStopsTheSendThatWouldCreateATopicInOtherProtocols() throws Exception {
        tern("user create maker --secret-file " + folder.resolve("secret"));
        tern("grant add maker --send made-*");
        root.createAcls(denials("maker", "TOPIC LITERAL made-no", CREATE)).all().get();
        try (TernMQ queue = PatientClient.at(server.url())
                .credentials(new Credentials("maker", SECRET))
                .open()) {
            queue.send(Message.to("made-yes").body("a"));
            assertThatThrownBy(() -> queue.send(Message.to("made-no").body("a")))
                    .hasMessageContaining("may not create the topic 'made-no'");
        }
    }

    @Test
    void aCertificateHasTheRightsOfEveryUserUntilItsDistinguishedNameIsDenied() throws Exception {
        allow("*", "TOPIC LITERAL orders", WRITE);
        try (var producer = server.producer(tls("SSL", visitor))) {
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>("orders", partition, null, new byte[1]))
                        .get();
            }
            root.createAcls(denials("CN=visitor/eu", "TOPIC LITERAL orders", WRITE))
                    .all()
                    .get();
            allow("CN=visitor/eu", "TOPIC LITERAL salaries", WRITE);

            assertFail(TopicAuthorizationException.class, producer.send(new ProducerRecord<>("orders", new byte[1])));
            try (var next = server.producer(tls("SSL", visitor))) {
                next.send(new ProducerRecord<>("salaries", new byte[1])).get();
            }
        } finally {
            root.deleteAcls(List.of(ofUser("*"))).all().get();
        }
    }

    @Test
    void mappingRulesNameTheUserOfACertificate(@TempDir Path other) throws Exception {
        try (var mapping = KafkaSetup.server(
                other,
                1,
                "tls.certificate=" + own.certificate(),
                "tls.key=" + own.key(),
                "tls.required=false",
                "tls.client-authorities=" + device.certificate(),
                "kafka.certificate-login=true",
                "tls.principal-mapping-rules=RULE:^CN=(dev).*$/$1@acme/U,DEFAULT")) {
            Path saved = other.resolve("saved");
            mapping.tern("user create DEV@ACME --role admin --save " + saved, saved);
            try (Admin admin = Admin.create(mapping.clientSettings(tls("SSL", device)))) {
                assertThat(clusterOperations(admin)).contains(ALTER);
            }
        }
    }

    @Test
    void aScramCredentialIsSetReplacedAndDeleted() throws Exception {
        alter(password("app", SCRAM_SHA_512, 4_096, "first")).get();
        allow("app", "TOPIC LITERAL orders", READ);
        alter(password("app", SCRAM_SHA_512, 8_192, "second")).get();
        var users = root.describeUserScramCredentials().all().get();
        assertThat(users.get("app").credentialInfos()).containsExactly(new ScramCredentialInfo(SCRAM_SHA_512, 8_192));
        assertThat(users.get("root").credentialInfos()).hasSize(2);
        assertThat(topics(login("SCRAM-SHA-512", "app", "second"))).containsExactly("orders");
        assertNoLogin(login("SCRAM-SHA-512", "app", "first"));

        var deletion = new UserScramCredentialDeletion("app", SCRAM_SHA_512);
        alter(deletion).get();
        assertNoLogin(login("SCRAM-SHA-512", "app", "second"));
        assertFail(
                ResourceNotFoundException.class,
                alter(deletion),
                root.describeUserScramCredentials(List.of("app")).description("app"));
        assertFail(DuplicateResourceException.class, alter(deletion, deletion));
        assertFail(
                UnacceptableCredentialException.class,
                alter(password("app", SCRAM_SHA_256, 100, SECRET)),
                alter(password("root", SCRAM_SHA_256, 4_096, "another")));
    }

    @Test
    void aSecretReplacesScramCredentials() throws Exception {
        alter(password("moved", SCRAM_SHA_256, 4_096, "earlier")).get();
        assertThat(tern("user list --json")).containsPattern("\"moved\"[^}]*\"hasSecret\":false,\"hasScram\":true");
        tern("user set moved --secret-file " + folder.resolve("secret"));
        assertThat(tern("user list --json")).containsPattern("\"moved\"[^}]*\"hasSecret\":true,\"hasScram\":false");
        assertThat(topics(login("SCRAM-SHA-256", "moved", SECRET))).isEmpty();
        assertNoLogin(login("SCRAM-SHA-256", "moved", "earlier"));
    }

    @Test
    void aCertificateLogsInUnlessTheClientUsesSasl() throws Exception {
        allow("device", "TOPIC LITERAL orders", WRITE);
        assertThat(topics(tls("SSL", device))).containsExactly("orders");
        assertThat(topics(login("PLAIN", "root", SECRET, tls("SASL_SSL", device))))
                .contains("salaries");
        assertThat(topics(login("PLAIN", "root", SECRET, tls("SASL_SSL", stranger))))
                .contains("salaries");
        assertNoLogin(login("PLAIN", "device", "wrong-secret", tls("SASL_SSL", device)));
    }

    @Test
    void aCertificateOfNoUserGetsNoAnswer() throws Exception {
        try (Admin admin = Admin.create(server.clientSettings(tls("SSL", stranger)))) {
            assertFail(
                    TimeoutException.class,
                    admin.describeCluster(new DescribeClusterOptions().timeoutMs(1_500))
                            .clusterId());
        }
    }

    @Test
    void aCertificateDoesNotLogInByDefault(@TempDir Path other) throws Exception {
        try (var usual = KafkaSetup.server(
                other,
                1,
                "tls.certificate=" + own.certificate(),
                "tls.key=" + own.key(),
                "tls.required=false",
                "tls.client-authorities=" + device.certificate())) {
            Path saved = other.resolve("device");
            usual.tern(
                    "user create device --role admin --save " + saved + " --secret-file " + folder.resolve("secret"),
                    saved);
            try (Admin sasl = Admin.create(
                            usual.clientSettings(login("PLAIN", "device", SECRET, tls("SASL_SSL", device))));
                    Admin bare = Admin.create(usual.clientSettings(tls("SSL", device)))) {
                assertThat(sasl.describeCluster().nodes().get()).hasSize(1);
                assertFail(
                        TimeoutException.class,
                        bare.describeCluster(new DescribeClusterOptions().timeoutMs(1_500))
                                .clusterId());
            }
        }
    }

    private static String[] tls(String protocol, PemFiles client) throws Exception {
        return new String[] {
            "security.protocol=" + protocol,
            "ssl.truststore.type=PEM",
            "ssl.truststore.location=" + own.certificate(),
            "ssl.keystore.type=PEM",
            "ssl.keystore.key=" + Files.readString(client.key()),
            "ssl.keystore.certificate.chain=" + Files.readString(client.certificate())
        };
    }

    private static String tern(String commandLine) {
        return server.tern(commandLine, folder.resolve("root"));
    }

    private static Admin admin(String user) {
        return Admin.create(server.clientSettings(login("SCRAM-SHA-256", user, SECRET)));
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 2, (short) 1);
    }

    private static Set<String> topics(String... settings) throws Exception {
        try (Admin admin = Admin.create(server.clientSettings(settings))) {
            return admin.listTopics().names().get();
        }
    }

    private static Set<AclOperation> operations(Admin admin, String topic) throws Exception {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        return admin.describeTopics(List.of(topic), options)
                .allTopicNames()
                .get()
                .get(topic)
                .authorizedOperations();
    }

    private static Set<AclOperation> clusterOperations(Admin admin) throws Exception {
        return admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                .authorizedOperations()
                .get();
    }

    private static ResourcePattern resource(String text) {
        String[] words = text.split(" ", 3);
        return new ResourcePattern(ResourceType.valueOf(words[0]), words[2], PatternType.valueOf(words[1]));
    }

    private static List<AclBinding> acls(String user, String resource, AclOperation... operations) {
        return bindings(AclPermissionType.ALLOW, user, resource, operations);
    }

    private static List<AclBinding> denials(String user, String resource, AclOperation... operations) {
        return bindings(AclPermissionType.DENY, user, resource, operations);
    }

    private static List<AclBinding> bindings(
            AclPermissionType type, String user, String resource, AclOperation... operations) {
        return Stream.of(operations)
                .map(operation -> new AccessControlEntry("User:" + user, "*", operation, type))
                .map(entry -> new AclBinding(resource(resource), entry))
                .toList();
    }

    private static void allow(String user, String resource, AclOperation... operations) throws Exception {
        root.createAcls(acls(user, resource, operations)).all().get();
    }

    private static AclBindingFilter ofUser(String user) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter("User:" + user, null, AclOperation.ANY, AclPermissionType.ANY));
    }

    private static Collection<AclBinding> listed(String user) throws Exception {
        return root.describeAcls(ofUser(user)).values().get();
    }

    private static UserScramCredentialAlteration password(
            String user, ScramMechanism mechanism, int iterations, String password) {
        return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, iterations), password);
    }

    private static Future<Void> alter(UserScramCredentialAlteration... changes) {
        return root.alterUserScramCredentials(List.of(changes)).all();
    }

    private static void assertNoLogin(String... settings) {
        assertThatThrownBy(() -> topics(settings)).hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    private static void assertFail(Class<? extends Exception> cause, Future<?>... results) {
        assertThat(results).allSatisfy(result -> assertThatThrownBy(result::get).hasCauseInstanceOf(cause));
    }
}
