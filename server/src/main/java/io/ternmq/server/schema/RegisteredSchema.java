package io.ternmq.server.schema;

import io.ternmq.admin.NameEscaping;
import io.ternmq.protocol.access.Principal;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the registry has said about one schema id.
 *
 * @param topics the topics that its subjects belong to, in their stored form
 * @param format null if the schema cannot be used
 * @param problem why it cannot be used. It may quote the schema, so only those who may see the schema may see it.
 * @param sizeBytes the size of its text, with references and subjects
 */
record RegisteredSchema(Set<String> topics, @Nullable RecordFormat format, String problem, int sizeBytes) {
    static RegisteredSchema unusable(Collection<String> subjects, String problem) {
        return new RegisteredSchema(topicsOf(subjects, Set.of()), null, problem, problem.length() + sizeOf(subjects));
    }

    static RegisteredSchema of(Collection<String> subjects, RecordFormat format, int textBytes) {
        return new RegisteredSchema(topicsOf(subjects, format.recordNames()), format, "", textBytes + sizeOf(subjects));
    }

    private static int sizeOf(Collection<String> subjects) {
        return subjects.stream().mapToInt(String::length).sum();
    }

    private static Set<String> topicsOf(Collection<String> subjects, Set<String> recordNames) {
        return subjects.stream()
                .map(subject -> NameEscaping.escape(topicOf(subject, recordNames)))
                .filter(topic -> !NameEscaping.isReserved(topic))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Serializers name a subject TOPIC-key, TOPIC-value or TOPIC-RECORD. Any other subject counts as a topic's name. */
    private static String topicOf(String subject, Set<String> recordNames) {
        int hyphen = subject.lastIndexOf('-');
        String suffix = subject.substring(hyphen + 1);
        return hyphen > 0 && (suffix.equals("key") || suffix.equals("value") || recordNames.contains(suffix))
                ? subject.substring(0, hyphen)
                : subject;
    }

    /** The topic that holds a record proves nothing, because a user can send any schema id to a topic of their own. */
    boolean isVisibleTo(Principal user) {
        return user.mayRead() || topics.stream().anyMatch(user::mayReceiveWithoutGroup);
    }
}
