package io.ternmq.mqtt.session;

import io.ternmq.admin.NameEscaping;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.naming.Names;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.pubsub.QueuedTopics.Holder;
import io.ternmq.pubsub.TopicDirectory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The topics that sessions with waiting messages subscribe to, by the sessions' owners. Not thread-safe. */
final class WaitingSubscriptions {
    /**
     * The limit on pairs of an owner and a topic. Beyond it, further pairs lose their owner, and beyond twice the limit
     * their topic too. A filter on all topics keeps its owner up to three times the limit, because only the owner's
     * rights narrow that filter.
     */
    private static final int PAIRS_MAX = 10_000;

    /** Also the owner of a session without a login. No rights narrow its topics. */
    private static final String ANY_OWNER = "";

    private final Map<String, Map<String, Holder>> holdersByOwner = new HashMap<>();
    private int pairCount;

    void add(String owner, TopicFilter filter, Holder holder) {
        if (filter.levels().get(0).equals("$SYS")) {
            return;
        }
        String named = Objects.requireNonNullElse(filter.brokerTopic(), QueuedTopics.ALL);
        String topic = named.length() <= NameEscaping.STORED_CHARS_MAX ? named : Names.DEVICES_TOPIC;
        int ownedMax = topic.equals(QueuedTopics.ALL) ? 3 * PAIRS_MAX : PAIRS_MAX;
        if (!tryAdd(owner, topic, holder, ownedMax) && !tryAdd(ANY_OWNER, topic, holder, 2 * PAIRS_MAX)) {
            var _ = tryAdd(ANY_OWNER, QueuedTopics.ALL, holder, Integer.MAX_VALUE);
        }
    }

    private boolean tryAdd(String owner, String topic, Holder holder, int countMax) {
        if (!holdersByOwner.getOrDefault(owner, Map.of()).containsKey(topic)) {
            if (pairCount >= countMax) {
                return false;
            }
            pairCount++;
        }
        holdersByOwner.computeIfAbsent(owner, absent -> new HashMap<>()).merge(topic, holder, Holder::older);
        return true;
    }

    /** Returns the session that has waited longest, by topic or prefix, for the topics that the owners may receive now. */
    Map<String, Holder> receivable(PubSub pubSub) {
        Set<String> common = pubSub.mapping().commonTopics();
        Map<String, Holder> held = new HashMap<>();
        Map<Rights, Set<String>> allByRights = new HashMap<>(); // a fleet's users have the same rights
        holdersByOwner.forEach((owner, topics) -> {
            Rights rights = owner.equals(ANY_OWNER)
                    ? Rights.ALL
                    : Rights.of(pubSub.access().restore(owner), common);
            topics.forEach((topic, holder) -> {
                held.merge(Names.DEVICES_TOPIC, holder, Holder::older); // also holds the sessions' own queues
                common.stream().filter(rights::allows).forEach(each -> held.merge(each, holder, Holder::older));
                if (topic.equals(QueuedTopics.ALL)) {
                    allByRights
                            .computeIfAbsent(rights, absent -> rights.all(pubSub.topics()))
                            .forEach(each -> held.merge(each, holder, Holder::older));
                } else if (rights.allows(topic)) {
                    held.merge(topic, holder, Holder::older);
                }
            });
        });
        return held;
    }

    /** The topics that a user may receive. Both lists have names, and prefixes with a wildcard. */
    private record Rights(List<String> granted, List<String> denied) {
        static final Rights ALL = new Rights(List.of(QueuedTopics.ALL), List.of());

        static Rights of(Principal user, Set<String> commonTopics) {
            return new Rights(user.mqttReceivableTopics(commonTopics), user.deniedTopics());
        }

        boolean allows(String name) {
            return granted.stream().anyMatch(pattern -> QueuedTopics.covers(pattern, name))
                    && denied.stream().noneMatch(pattern -> QueuedTopics.covers(pattern, name));
        }

        /** A hold has no exceptions, so a prefix with a denied part gives way to those of the topics that exist now. */
        Set<String> all(TopicDirectory topics) {
            Set<String> all = new HashSet<>();
            for (String pattern : granted.stream().filter(this::allows).toList()) {
                if (hasDeniedPart(pattern)) {
                    String prefix = pattern.substring(0, pattern.length() - QueuedTopics.ALL.length());
                    topics.namesWith(prefix)
                            .filter(topic -> MqttRecords.isForApplications(topic) && allows(topic))
                            .forEach(topic -> all.add(widen(topic, prefix.length())));
                } else {
                    all.add(pattern);
                }
            }
            return all;
        }

        /** Returns the topic's shortest prefix without a denied part, so that many topics need few names. */
        private String widen(String topic, int lengthMin) {
            for (int length = lengthMin; length <= topic.length(); length++) {
                String pattern = topic.substring(0, length) + QueuedTopics.ALL;
                if (!hasDeniedPart(pattern)) {
                    return pattern;
                }
            }
            return topic;
        }

        private boolean hasDeniedPart(String pattern) {
            return denied.stream().anyMatch(part -> QueuedTopics.covers(pattern, part));
        }
    }
}
