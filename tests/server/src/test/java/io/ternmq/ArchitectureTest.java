package io.ternmq;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.receive.SettlementService;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.send.RecallService;
import io.ternmq.broker.send.SendBackService;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardLeader;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.server.settings.ServerConfig;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** What may know what. A new arrow between packages is a change of this file, and so a thing to talk about. */
@AnalyzeClasses(
        packages = "io.ternmq",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WithoutTestJars.class})
class ArchitectureTest {
    /** Fixtures that one module's tests lend to another's come as a jar once the modules are packaged. */
    static final class WithoutTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    /** These put everything together and hand out the computer's clocks; all else is given one, so that a test can turn it. */
    private static final Set<String> HANDING_OUT_CLOCKS = Set.of(
            "io.ternmq.server.ClusteredServer",
            "io.ternmq.server.TernServer",
            "io.ternmq.server.cli.Main",
            "io.ternmq.embedded.RealTime",
            "io.ternmq.client.TernProvider",
            "io.ternmq.jdbc.JdbcProvider");

    /** These open members of our own records, or of the JDK. None of them touches a library. */
    private static final Set<String> OPENING_MEMBERS = Set.of(
            "io.ternmq.protocol.codec.RecordShape",
            "io.ternmq.protocol.BufferAccess",
            "io.ternmq.cli.terminal.PipeReader");

    private static final String[] BELOW_THE_NODE = {"io.ternmq.broker..", "io.ternmq.shard..", "io.ternmq.log.."};

    /** These do for an embedded queue what the module server does for a server: they run and administer its shard. */
    private static final Set<String> HOSTING_THE_EMBEDDED_SHARD = Set.of(
            "io.ternmq.embedded.CommandFuture",
            "io.ternmq.embedded.EmbeddedEvents",
            "io.ternmq.embedded.EmbeddedGroupMembers",
            "io.ternmq.embedded.EmbeddedNode",
            "io.ternmq.embedded.EmbeddedProvider",
            "io.ternmq.embedded.EmbeddedSettings",
            "io.ternmq.embedded.EmbeddedShardAccess",
            "io.ternmq.embedded.EmbeddedStatus",
            "io.ternmq.embedded.EmbeddedTopics",
            "io.ternmq.embedded.EmbeddedTransactions",
            "io.ternmq.embedded.ReaderThreads",
            "io.ternmq.embedded.PendingUpgrade",
            "io.ternmq.embedded.RecallHandles");

    /** These talk to the person at the terminal. */
    private static final String[] TALKING = {
        "io.ternmq.cli..", "io.ternmq.server.cli..", "io.ternmq.jdbc.schema..", "io.ternmq.bench.."
    };

    /** Classes that are extended, and whose methods are not abstract. Empty is best. */
    private static final Set<String> OPEN_CLASSES = Set.of();

    /** Included here so that the classes are imported only once. */
    @ArchTest
    static final ArchTests wireNames = ArchTests.in(WireNameRules.class);

    @ArchTest
    static final ArchRule packagesFormNoCycle = slices().matching("io.ternmq.(**)")
            .should()
            .beFreeOfCycles()
            // A legacy package translates the types of the package that uses it.
            .ignoreDependency(JavaClass.Predicates.resideInAPackage("..legacy"), DescribedPredicate.alwaysTrue());

    @ArchTest
    static final ArchRule modulesPointDownwards = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .withOptionalLayers(true)
            .layer("api")
            .definedBy("io.ternmq", "io.ternmq.spi")
            .layer("engine")
            .definedBy("io.ternmq.engine..", "io.ternmq.runtime..")
            .layer("embedded")
            .definedBy("io.ternmq.embedded..")
            .layer("client")
            .definedBy("io.ternmq.client..")
            .layer("jdbc")
            .definedBy("io.ternmq.jdbc..")
            .layer("junit")
            .definedBy("io.ternmq.junit..")
            .layer("protocol")
            .definedBy("io.ternmq.protocol..")
            .layer("log")
            .definedBy("io.ternmq.log..")
            .layer("broker")
            .definedBy("io.ternmq.broker..", "io.ternmq.shard..")
            .layer("admin")
            .definedBy("io.ternmq.admin..")
            .layer("schedule")
            .definedBy("io.ternmq.schedule..")
            .layer("node")
            .definedBy("io.ternmq.node..")
            .layer("pubsub")
            .definedBy("io.ternmq.pubsub..")
            .layer("coordinator")
            .definedBy("io.ternmq.coordinator..")
            .layer("backup")
            .definedBy("io.ternmq.backup..")
            .layer("alert")
            .definedBy("io.ternmq.alert..")
            .layer("registry")
            .definedBy("io.ternmq.registry..")
            .layer("s3")
            .definedBy("io.ternmq.s3..")
            .layer("pem")
            .definedBy("io.ternmq.pem..")
            .layer("pki")
            .definedBy("io.ternmq.pki..")
            .layer("tls")
            .definedBy("io.ternmq.tls..")
            .layer("cluster")
            .definedBy("io.ternmq.cluster..")
            .layer("remoting")
            .definedBy("io.ternmq.remoting..")
            .layer("grpc")
            .definedBy("io.ternmq.grpc..")
            .layer("kafka")
            .definedBy("io.ternmq.kafka..")
            .layer("mqtt")
            .definedBy("io.ternmq.mqtt..")
            .layer("http")
            .definedBy("io.ternmq.http..")
            .layer("console")
            .definedBy("io.ternmq.console..")
            .layer("web")
            .definedBy("io.ternmq.web..")
            .layer("cli")
            .definedBy("io.ternmq.cli..")
            .layer("server")
            .definedBy("io.ternmq.server..")
            .layer("bench")
            .definedBy("io.ternmq.bench..")
            .whereLayer("api")
            .mayNotAccessAnyLayer()
            .whereLayer("engine")
            .mayOnlyAccessLayers("admin", "api", "protocol")
            .whereLayer("embedded")
            .mayOnlyAccessLayers("backup", "schedule", "node", "admin", "engine", "api", "broker", "log", "protocol")
            .whereLayer("client")
            .mayOnlyAccessLayers("admin", "registry", "pem", "engine", "api", "protocol")
            .whereLayer("jdbc")
            .mayOnlyAccessLayers("schedule", "admin", "engine", "api", "protocol")
            .whereLayer("junit")
            .mayOnlyAccessLayers("embedded", "engine", "api")
            .whereLayer("protocol")
            .mayOnlyAccessLayers("admin")
            .whereLayer("log")
            .mayOnlyAccessLayers("protocol")
            .whereLayer("broker")
            .mayOnlyAccessLayers("schedule", "admin", "log", "protocol")
            .whereLayer("admin")
            .mayNotAccessAnyLayer()
            .whereLayer("schedule")
            .mayOnlyAccessLayers("admin", "protocol")
            .whereLayer("node")
            .mayOnlyAccessLayers("schedule", "admin", "broker", "log", "protocol")
            .whereLayer("pubsub")
            .mayOnlyAccessLayers("node", "admin", "broker", "log", "protocol")
            .whereLayer("coordinator")
            .mayOnlyAccessLayers("node", "admin", "broker", "log", "protocol")
            .whereLayer("backup")
            .mayOnlyAccessLayers("node", "admin", "broker", "log", "protocol")
            .whereLayer("alert")
            .mayOnlyAccessLayers("node", "admin", "broker", "log", "protocol")
            .whereLayer("pem")
            .mayOnlyAccessLayers("admin")
            .whereLayer("registry")
            .mayOnlyAccessLayers("pem")
            .whereLayer("s3")
            .mayOnlyAccessLayers("backup")
            .whereLayer("pki")
            .mayNotAccessAnyLayer()
            .whereLayer("tls")
            .mayOnlyAccessLayers("pem", "pki", "admin")
            .whereLayer("cluster")
            .mayOnlyAccessLayers("broker", "log", "protocol")
            .whereLayer("remoting")
            .mayOnlyAccessLayers("node", "admin", "tls", "protocol")
            .whereLayer("grpc")
            .mayOnlyAccessLayers("node", "admin", "tls", "protocol")
            .whereLayer("kafka")
            .mayOnlyAccessLayers("coordinator", "node", "admin", "tls", "protocol")
            .whereLayer("mqtt")
            .mayOnlyAccessLayers("pubsub", "node", "admin", "tls", "protocol")
            .whereLayer("http")
            .mayOnlyAccessLayers("node", "admin", "tls", "alert", "protocol")
            .whereLayer("console")
            .mayOnlyAccessLayers("http")
            .whereLayer("web")
            .mayOnlyAccessLayers(
                    "http", "alert", "tls", "node", "admin", "embedded", "jdbc", "engine", "api", "protocol")
            .whereLayer("cli")
            .mayOnlyAccessLayers("admin", "pem", "client", "jdbc", "engine", "api", "protocol")
            .whereLayer("server")
            .mayOnlyAccessLayers(
                    "schedule",
                    "cli",
                    "node",
                    "backup",
                    "pubsub",
                    "coordinator",
                    "admin",
                    "registry",
                    "pem",
                    "tls",
                    "alert",
                    "client",
                    "jdbc",
                    "engine",
                    "api",
                    "remoting",
                    "grpc",
                    "kafka",
                    "mqtt",
                    "http",
                    "web",
                    "cluster",
                    "broker",
                    "log",
                    "protocol")
            .whereLayer("bench")
            .mayOnlyAccessLayers(
                    "cli",
                    "node",
                    "admin",
                    "server",
                    "remoting",
                    "grpc",
                    "embedded",
                    "api",
                    "broker",
                    "log",
                    "protocol");

    /** A codec knows the class that it translates. Whatever stores that class chooses the codec. */
    @ArchTest
    static void noClassAndItsLegacyCodeUseEachOther(JavaClasses classes) {
        Set<List<String>> uses = classes.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(use -> List.of(topLevelName(use.getOriginClass()), topLevelName(use.getTargetClass())))
                .filter(pair -> pair.get(0).contains(".legacy.") != pair.get(1).contains(".legacy."))
                .collect(Collectors.toSet());

        assertThat(uses).isNotEmpty();
        assertThat(uses.stream().filter(pair -> uses.contains(List.of(pair.get(1), pair.get(0)))))
                .isEmpty();
    }

    private static String topLevelName(JavaClass type) {
        String name = type.getBaseComponentType().getName();
        return name.contains("$") ? name.substring(0, name.indexOf('$')) : name;
    }

    @ArchTest
    static final ArchRule codeAsksForFeaturesAndNotForLevels = noClasses()
            .that()
            .resideOutsideOfPackages("..legacy", FeatureLevel.class.getPackageName())
            .should()
            .accessFieldWhere(DescribedPredicate.describe(
                    "a particular feature level is named",
                    access -> access.getTargetOwner().isEquivalentTo(FeatureLevel.class)
                            && !Set.of("OLDEST", "OLDEST_SERVED", "NEWEST").contains(access.getName())));

    /** Above the engines a message has the same fields, whichever of them has stored it. */
    @ArchTest
    static final ArchRule onlyEnginesKnowTheOriginOfAMessage = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.ternmq.engine", "io.ternmq.client..", "io.ternmq.jdbc..", "io.ternmq.embedded..")
            .should()
            .callMethod("io.ternmq.engine.StoredMessage", "origin");

    @ArchTest
    static final ArchRule onlyBucketsKnowTheAwsSdk = noClasses()
            .that()
            .resideOutsideOfPackage("io.ternmq.s3..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("software.amazon..");

    @ArchTest
    static final ArchRule onlyTheClusterKnowsRatis = noClasses()
            .that()
            .resideOutsideOfPackage("io.ternmq.cluster..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    /** An upgrade of a library can change what a private member means without changing its name. */
    @ArchTest
    static final ArchRule nobodyReachesPrivateMembersOfLibraries =
            noClasses().that(are(not(oneOf(OPENING_MEMBERS)))).should().accessTargetWhere(opensAMember());

    @ArchTest
    static final ArchRule nobodyUsesTheInternalClassesOfGrpc = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("(.*\\.)?io\\.grpc\\.(.*\\.)?(internal\\.|Internal).*");

    /** What answers clients shall not begin to ask others by itself. It asks only its identity provider. */
    @ArchTest
    static final ArchRule onlyCommandsUseTheClient = noClasses()
            .that()
            .resideInAPackage("io.ternmq.server..")
            .and()
            .resideOutsideOfPackage("io.ternmq.server.cli..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.ternmq.client..", "io.ternmq.cli.client..")
                    .and(not(resideInAnyPackage("io.ternmq.client.oauth", "io.ternmq.client.json"))));

    @ArchTest
    static final ArchRule theClientsAreasFormNoCycle =
            slices().matching("io.ternmq.client.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyTheClientsConnectionsKnowTheNetwork = noClasses()
            .that(resideInAPackage("io.ternmq.client..").and(not(resideInAPackage("io.ternmq.client.wire"))))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty.channel..", "io.netty.handler..", "io.netty.bootstrap..");

    @ArchTest
    static final ArchRule theClientUsesNoLibraryOfApache = noClasses()
            .that()
            .resideInAPackage("io.ternmq.client..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache..");

    @ArchTest
    static final ArchRule theServersPackagesPointDownwards = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitectureIgnoring(not(resideInAPackage("io.ternmq.server..")))
            .layer("commands")
            .definedBy("io.ternmq.server.cli")
            .layer("servers")
            .definedBy("io.ternmq.server")
            .layer("cluster wiring")
            .definedBy("io.ternmq.server.wiring.cluster")
            .layer("wiring")
            .definedBy("io.ternmq.server.wiring")
            .layer("diagnostics")
            .definedBy("io.ternmq.server.diagnostics")
            .layer("settings")
            .definedBy("io.ternmq.server.settings")
            .layer("oidc")
            .definedBy("io.ternmq.server.oidc")
            .layer("schema")
            .definedBy("io.ternmq.server.schema")
            .whereLayer("commands")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("cluster wiring")
            .mayOnlyAccessLayers("wiring", "diagnostics", "settings")
            .whereLayer("wiring")
            .mayOnlyAccessLayers("diagnostics", "settings", "oidc", "schema")
            .whereLayer("diagnostics")
            .mayOnlyAccessLayers("settings")
            .whereLayer("settings")
            .mayOnlyAccessLayers("oidc", "schema")
            .whereLayer("schema")
            .mayNotAccessAnyLayer()
            .whereLayer("oidc")
            .mayNotAccessAnyLayer();

    @ArchTest
    static final ArchRule theCommandLinesPackagesPointDownwards = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitectureIgnoring(not(resideInAPackage("io.ternmq.cli..")))
            .layer("tree")
            .definedBy("io.ternmq.cli")
            .layer("commands")
            .definedBy(
                    "io.ternmq.cli.message",
                    "io.ternmq.cli.topic",
                    "io.ternmq.cli.group",
                    "io.ternmq.cli.dlq",
                    "io.ternmq.cli.timer",
                    "io.ternmq.cli.outbox",
                    "io.ternmq.cli.security",
                    "io.ternmq.cli.operator",
                    "io.ternmq.cli.bench")
            .layer("base")
            .definedBy("io.ternmq.cli.command")
            .layer("tools")
            .definedBy("io.ternmq.cli.copy", "io.ternmq.cli.doctor", "io.ternmq.cli.load")
            .layer("connections")
            .definedBy("io.ternmq.cli.client", "io.ternmq.cli.rest", "io.ternmq.cli.mqtt")
            .layer("text")
            .definedBy("io.ternmq.cli.argument", "io.ternmq.cli.terminal", "io.ternmq.cli.text")
            .whereLayer("tree")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("base")
            .mayOnlyAccessLayers("connections", "text")
            .whereLayer("tools")
            .mayOnlyAccessLayers("connections", "text")
            .whereLayer("connections")
            .mayOnlyAccessLayers("text")
            .whereLayer("text")
            .mayNotAccessAnyLayer();

    /** Settings are converted and checked once, before anything is opened. */
    @ArchTest
    static final ArchRule theWiringReadsOnlyTypedSettings = noClasses()
            .that()
            .resideInAPackage("io.ternmq.server.wiring..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ServerConfig.class);

    @ArchTest
    static final ArchRule theShardKnowsNeitherNetworkNorFiles = noClasses()
            .that()
            .resideInAnyPackage("io.ternmq.broker..", "io.ternmq.shard..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..", "java.nio.channels..", "java.nio.file..");

    /** A second user of these services would be a second path for messages, with rules of its own. */
    @ArchTest
    static final ArchRule onlyMessagingSendsAndConsumesThroughTheBroker = noClasses()
            .that()
            .resideOutsideOfPackages("io.ternmq.node.messaging", "io.ternmq.broker..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(
                    Assignments.class,
                    ConsumeService.class,
                    Offsets.class,
                    ProduceService.class,
                    RecallService.class,
                    SendBackService.class,
                    SettlementService.class);

    /** An adapter holds a local shard only to name it to Messaging. */
    @ArchTest
    static final ArchRule adaptersReachNoShardPastMessaging = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.ternmq.remoting..",
                    "io.ternmq.grpc..",
                    "io.ternmq.kafka..",
                    "io.ternmq.mqtt..",
                    "io.ternmq.http..",
                    "io.ternmq.embedded")
            .and(are(not(oneOf(HOSTING_THE_EMBEDDED_SHARD))))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(BELOW_THE_NODE)
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(ShardHandle.class, ShardLeader.class, ShardRequest.class, ShardRouter.class)
            .orShould()
            .accessTargetWhere(opensALocalShard());

    /** An adapter translates its protocol. Whatever holds for all protocols is decided in the node or below. */
    @ArchTest
    static void eachAdapterUsesFewTypesOfTheNode(JavaClasses classes) {
        for (String adapter : List.of("remoting", "grpc", "kafka", "mqtt", "http", "web")) {
            assertThat(classes.stream()
                            .filter(type -> type.getName().startsWith("io.ternmq." + adapter + "."))
                            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                            .map(use -> use.getTargetClass()
                                    .getBaseComponentType()
                                    .getName()
                                    .replaceAll("\\$.*", ""))
                            .filter(name -> name.matches("io\\.ternmq\\.(node|pubsub)\\..*"))
                            .distinct())
                    .as(adapter)
                    .hasSizeLessThanOrEqualTo(40);
        }
    }

    @ArchTest
    static final ArchRule theLogsPackagesPointDownwards = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitectureIgnoring(not(resideInAPackage("io.ternmq.log..")))
            .layer("log")
            .definedBy("io.ternmq.log")
            .layer("recovery")
            .definedBy("io.ternmq.log.recovery")
            .layer("maintenance")
            .definedBy("io.ternmq.log.maintenance")
            .layer("checkpoint")
            .definedBy("io.ternmq.log.checkpoint")
            .layer("segment")
            .definedBy("io.ternmq.log.segment")
            .layer("append")
            .definedBy("io.ternmq.log.append")
            .layer("entry")
            .definedBy("io.ternmq.log.entry")
            .layer("key")
            .definedBy("io.ternmq.log.key")
            .layer("index")
            .definedBy("io.ternmq.log.index")
            .layer("fault")
            .definedBy("io.ternmq.log.fault")
            .layer("storage")
            .definedBy("io.ternmq.log.storage")
            .whereLayer("log")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("recovery")
            .mayOnlyAccessLayers("checkpoint", "segment", "append", "entry", "key", "index", "fault", "storage")
            .whereLayer("maintenance")
            .mayOnlyAccessLayers("checkpoint", "segment", "append", "entry", "key", "index", "fault", "storage")
            .whereLayer("checkpoint")
            .mayOnlyAccessLayers("append", "entry", "key", "index", "fault", "storage")
            .whereLayer("segment")
            .mayOnlyAccessLayers("append", "entry", "key", "index", "fault", "storage")
            .whereLayer("append")
            .mayOnlyAccessLayers("entry", "key", "index", "storage")
            .whereLayer("entry")
            .mayOnlyAccessLayers("index", "fault", "storage")
            .whereLayer("key")
            .mayOnlyAccessLayers("index", "storage")
            .whereLayer("index")
            .mayOnlyAccessLayers("storage")
            .whereLayer("fault")
            .mayNotAccessAnyLayer()
            .whereLayer("storage")
            .mayNotAccessAnyLayer();

    /** An application with a database queue has neither of these libraries. */
    @ArchTest
    static final ArchRule theDatabaseEngineAndItsDeliveryWindowNeedNoLibraryOfTheServer = noClasses()
            .that()
            .resideInAnyPackage("io.ternmq.jdbc..", "io.ternmq.protocol.window..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.agrona..", "io.netty..");

    @ArchTest
    static final ArchRule theLogKnowsNoNetwork = noClasses()
            .that()
            .resideInAPackage("io.ternmq.log..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..");

    @ArchTest
    static final ArchRule nobodyReadsTheTimePastTheClocks = noClasses()
            .that()
            .resideOutsideOfPackage("io.ternmq.bench..")
            .and(are(not(oneOf(HANDING_OUT_CLOCKS))))
            .should()
            .callMethodWhere(readsTheTime());

    @ArchTest
    static final ArchRule theComputersClocksAreHandedOut = noClasses()
            .that(are(not(oneOf(HANDING_OUT_CLOCKS))))
            .and()
            .resideOutsideOfPackage("io.ternmq.bench..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(SystemEpochClock.class, SystemNanoClock.class);

    @ArchTest
    static final ArchRule classesAreFinalOrMeantToBeExtended = classes()
            .that()
            .areTopLevelClasses()
            .and()
            .areNotAssignableTo(Throwable.class)
            .and(are(not(oneOf(OPEN_CLASSES))))
            .and(are(not(nameEndingIn("package-info"))))
            .should()
            .haveModifier(JavaModifier.FINAL)
            .orShould()
            .haveModifier(JavaModifier.ABSTRACT)
            .orShould()
            .beEnums();

    @ArchTest
    static final ArchRule namesSayWhatAClassIs = noClasses()
            .that()
            .areTopLevelClasses()
            .should()
            .haveSimpleNameEndingWith("Util")
            .orShould()
            .haveSimpleNameEndingWith("Utils")
            .orShould()
            .haveSimpleNameEndingWith("Helper")
            .orShould()
            .haveSimpleNameEndingWith("Manager")
            .orShould()
            .haveSimpleNameEndingWith("Impl")
            .orShould()
            .haveSimpleNameEndingWith("Info");

    @ArchTest
    static final ArchRule onlyTheCommandLineTalksToTheTerminal = noClasses()
            .that()
            .resideOutsideOfPackages(TALKING)
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err");

    @ArchTest
    static final ArchRule logsGoThroughSlf4j = noClasses()
            .that()
            .haveNameNotMatching(
                    "io\\.ternmq\\.(grpc\\.ClientErrorLogFilter|cluster\\.peer\\.RatisSettings)(\\$.*)?") // gRPC logs
            // there
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.util.logging..");

    private static DescribedPredicate<JavaClass> oneOf(Set<String> names) {
        return describe(
                "one of " + names,
                type -> names.contains(type.getName())
                        || type.getEnclosingClass()
                                .map(outer -> names.contains(outer.getName()))
                                .orElse(false));
    }

    private static DescribedPredicate<JavaClass> nameEndingIn(String end) {
        return describe("named …" + end, type -> type.getName().endsWith(end));
    }

    private static DescribedPredicate<JavaAccess<?>> opensALocalShard() {
        Set<String> harmless = Set.of("identity", "number", "memory", "clock", "timeMs");
        return describe(
                "a way into a local shard",
                access -> access.getTargetOwner().isEquivalentTo(LocalShard.class)
                        && !harmless.contains(access.getName()));
    }

    private static DescribedPredicate<JavaAccess<?>> opensAMember() {
        Set<String> methods = Set.of("setAccessible", "trySetAccessible", "privateLookupIn");
        return describe(
                "a way to a private member",
                access -> methods.contains(access.getName())
                        || access.getTargetOwner().getName().matches("(sun|jdk\\.internal)\\.misc\\.Unsafe"));
    }

    private static DescribedPredicate<JavaCall<?>> readsTheTime() {
        Set<String> calendars = Set.of(
                Instant.class.getName(),
                LocalDate.class.getName(),
                LocalTime.class.getName(),
                LocalDateTime.class.getName(),
                OffsetDateTime.class.getName(),
                ZonedDateTime.class.getName());
        return describe("a read of the time", call -> {
            String type = call.getTargetOwner().getName();
            String method = call.getTarget().getName();
            return switch (method) {
                case "currentTimeMillis", "nanoTime" -> type.equals(System.class.getName());
                case "now" -> calendars.contains(type);
                case "systemUTC", "systemDefaultZone", "system" -> type.equals(Clock.class.getName());
                default -> false;
            };
        });
    }
}
