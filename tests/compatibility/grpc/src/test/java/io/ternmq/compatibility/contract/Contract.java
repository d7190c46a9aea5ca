package io.ternmq.compatibility.contract;

import static io.ternmq.compatibility.contract.GrpcContractClient.CLIENT_CHECK;
import static io.ternmq.compatibility.contract.GrpcContractClient.CLOSED_STREAM;
import static io.ternmq.compatibility.contract.Protocol.GRPC;
import static io.ternmq.compatibility.contract.Protocol.HTTP;
import static io.ternmq.compatibility.contract.Protocol.JAVA;
import static io.ternmq.compatibility.contract.Protocol.MQTT;
import static io.ternmq.compatibility.contract.Protocol.REMOTING;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scenarios with their outcomes, and where protocols differ on purpose. docs/reference/protocols.md tells users the same. */
enum Contract {
    MESSAGES_OF_EVERY_PROTOCOL(DeliveryScenarios::fromEveryProtocol, "intact and acknowledged"),
    BACKLOG_OF_A_NEW_GROUP(DeliveryScenarios::backlog, "delivered"),
    TWO_GROUPS(DeliveryScenarios::twoGroups, "each gets every message once"),
    SENDS_WITHOUT_KEY(DeliveryScenarios::spread, "use every shard"),

    ORDERING_KEY(DeliveryScenarios::ordering, "in order"),
    ORDERING_KEY_AFTER_A_FAILURE(DeliveryScenarios::orderingAcrossFailure, "in order"),
    ORDERING_KEY_SHARED_WITH_JAVA(DeliveryScenarios::orderingAcrossSenders, "one partition"),

    RETRIES(DeliveryScenarios::retries, "attempts [1, 2, 3]"),
    DEAD_LETTER(DeliveryScenarios::deadLetter, "after 3 attempts, and can be redriven"),

    DEAD_LETTER_RETRIED(DeliveryScenarios::retriedDeadLetter, "reaches its own group only"),
    SEND_DELAYED(DeliveryScenarios::sendDelayed, "not early"),
    RECEIVE_DELAYED(DeliveryScenarios::receiveDelayed, "not early"),

    TAG_FILTER(DeliveryScenarios::tagFilter, "only matches"),
    SQL_FILTER(DeliveryScenarios::sqlFilter, "only matches"),
    INVALID_SQL_FILTER(DeliveryScenarios::invalidFilter, codes("23", CLOSED_STREAM, "-", "400", "InvalidRequest")),

    FAIR_KEYS(DeliveryScenarios::fairKeys, "a paused key waits alone"),
    LARGEST_BODY(LimitScenarios::largestBody, "intact"),
    OVERSIZED_BODY(LimitScenarios::oversizedBody, codes("13", CLIENT_CHECK, "0x83", "413", "InvalidRequest")),
    OVERSIZED_PROPERTY(
            LimitScenarios::oversizedProperty,
            Map.of(
                    REMOTING,
                    rejected("13"),
                    GRPC,
                    rejected("43101"),
                    MQTT,
                    rejected("0x83"),
                    HTTP,
                    "stored",
                    JAVA,
                    "stored")),
    EMPTY_BODY(LimitScenarios::emptyBody, "stored"),
    READ_ONLY_TOPIC(LimitScenarios::readOnlyTopic, codes("16", "40300", "0x87", "403", "InvalidRequest")),
    WRONG_MESSAGE_TYPE(LimitScenarios::wrongMessageType, "stored"),
    UNKNOWN_TOPIC(LimitScenarios::unknownTopic, "created"),

    WRONG_SECRET(AccessScenarios::wrongSecret, codes("16", "40100", "0x86", "401", "InvalidRequest")),
    SEND_WITHOUT_RIGHT(AccessScenarios::sendWithoutRight, forbidden()),
    RECEIVE_WITHOUT_TOPIC_RIGHT(AccessScenarios::receiveWithoutTopicRight, forbidden()),
    RECEIVE_WITHOUT_GROUP_RIGHT(AccessScenarios::receiveWithoutGroupRight, forbidden()),
    RIGHT_REVOKED_WHILE_WAITING(AccessScenarios::revokedWhileWaiting, "nothing more is delivered"),
    CHANGE_WITHOUT_RIGHT(AccessScenarios::changeWithoutRight, forbidden()),

    AUDIT_OF_CHANGES(AccessScenarios::changesAreAudited, "audited with user and subject"),
    AUDIT_OF_COMMANDS(AccessScenarios::commandsAreAudited, "audited with user and subject", REMOTING),
    AUDIT_OF_MESSAGING(AccessScenarios::messagingIsNotAudited, "0 entries");

    static final String UNSUPPORTED = "unsupported";

    /** Every deliberate difference. All other cells have their scenario's outcome. */
    private static final List<Difference> DIFFERENCES = List.of(
            new Difference(BACKLOG_OF_A_NEW_GROUP, MQTT, "skipped"),
            new Difference(ORDERING_KEY_SHARED_WITH_JAVA, REMOTING, "several partitions"),
            new Difference(ORDERING_KEY_SHARED_WITH_JAVA, MQTT, "several partitions"),
            new Difference(RETRIES, MQTT, "attempts [0, 0, 0]"),
            new Difference(DEAD_LETTER, REMOTING, "after 4 attempts, and can be redriven"),
            new Difference(DEAD_LETTER, MQTT, "never"),
            new Difference(SQL_FILTER, MQTT, UNSUPPORTED),
            new Difference(INVALID_SQL_FILTER, MQTT, UNSUPPORTED),
            new Difference(FAIR_KEYS, REMOTING, "ignored, and reported as a problem"),
            new Difference(EMPTY_BODY, REMOTING, rejected("13")),
            new Difference(EMPTY_BODY, GRPC, rejected(CLIENT_CHECK)),
            new Difference(WRONG_MESSAGE_TYPE, GRPC, rejected("40014")),
            new Difference(UNKNOWN_TOPIC, GRPC, rejected("40402")),
            new Difference(RECEIVE_WITHOUT_GROUP_RIGHT, GRPC, rejected(CLOSED_STREAM)),
            new Difference(CHANGE_WITHOUT_RIGHT, GRPC, UNSUPPORTED),
            new Difference(CHANGE_WITHOUT_RIGHT, MQTT, UNSUPPORTED),
            new Difference(AUDIT_OF_CHANGES, GRPC, UNSUPPORTED),
            new Difference(AUDIT_OF_CHANGES, MQTT, UNSUPPORTED));

    private record Difference(Contract row, Protocol protocol, String outcome) {}

    /** Returns its outcome, or throws a rejection or {@link UnsupportedOperationException}. */
    interface Scenario {
        String play(ContractCase test) throws Exception;
    }

    @SuppressWarnings("ImmutableEnumChecker")
    final Scenario scenario;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Map<Protocol, String> outcomes;

    Contract(Scenario scenario, String outcome) {
        this(scenario, outcome, Protocol.values());
    }

    /** A row that applies to some protocols only. */
    Contract(Scenario scenario, String outcome, Protocol... protocols) {
        this(scenario, Stream.of(protocols).collect(Collectors.toMap(protocol -> protocol, protocol -> outcome)));
    }

    Contract(Scenario scenario, Map<Protocol, String> outcomes) {
        this.scenario = scenario;
        this.outcomes = outcomes;
    }

    List<Protocol> protocols() {
        return outcomes.keySet().stream().sorted().toList();
    }

    String outcome(Protocol protocol) {
        return DIFFERENCES.stream()
                .filter(difference -> difference.row == this && difference.protocol == protocol)
                .map(Difference::outcome)
                .findFirst()
                .orElse(outcomes.get(protocol));
    }

    static String rejected(String code) {
        return "rejected with " + code;
    }

    private static Map<Protocol, String> forbidden() {
        return codes("16", "40300", "0x87", "403", "InvalidRequest");
    }

    /** A rejection, in each protocol's terms. */
    private static Map<Protocol, String> codes(String remoting, String grpc, String mqtt, String http, String java) {
        return Map.of(
                REMOTING, rejected(remoting),
                GRPC, rejected(grpc),
                MQTT, rejected(mqtt),
                HTTP, rejected(http),
                JAVA, rejected(java));
    }
}
