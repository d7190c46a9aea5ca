package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules for finding messages by id, by offset id and by key.
 *
 * @param <M> the engine's form of a message
 */
public record SearchRules<M>(Storage<M> storage) {
    /** The maximum number of messages with the same id that are examined to find the original. */
    private static final int SAME_ID_MAX = 128;

    /** The messages of the topics that one search covers. */
    public interface Storage<M> {
        /** Returns false if {@link #find} has to scan the messages. */
        boolean isIndexed();

        /** Returns the message at an offset id; empty if the text is no offset id of these topics. */
        Optional<M> atOffsetId(String text, int bodyBytesMax);

        /**
         * Finds the newest matches, in lists of at most {@code countMax} messages that each fit in a page. The lists
         * are read one at a time.
         *
         * @param isEnough whether the search may stop at this match
         * @throws AdminException if there is no match, and older messages were not examined
         */
        Stream<List<M>> find(Criterion criterion, int countMax, int bodyBytesMax, Predicate<M> isEnough);

        /** Returns whether the message is a retried dead letter that is stored in its topic for only one group. */
        boolean isForOneGroup(M message);

        /** Returns the message's fields. The body may be missing. */
        MessageView header(M message);

        /** Returns the messages with their bodies, leaving out any that have been deleted since they were found. */
        List<MessageView> views(List<M> messages, int bodyBytesMax);
    }

    /** Selects the messages whose producer-assigned id is the text, or that have it as a key, or both. */
    public record Criterion(String text, boolean isId, boolean isKey) {
        public static Criterion id(String id) {
            return new Criterion(id, true, false);
        }

        public boolean matches(String id, @Nullable String keys, @Nullable String binaryKey) {
            return (isId && id.equals(text))
                    || (isKey
                            && (text.equals(binaryKey)
                                    || MessageKeys.split(keys).contains(text)));
        }
    }

    public static AdminException unknownMessage(String topic, String id) {
        return new AdminException(
                AdminException.Kind.NOT_FOUND,
                "unknown-message",
                "message: " + id + " (expected: the id of one that topic " + topic + " still has)");
    }

    /**
     * Returns the newest message with this id, or the message at this offset id. The original is preferred to a copy
     * that was retried for one group.
     *
     * @param topic the storage's only topic
     */
    public M get(String topic, String id) {
        Predicate<M> isOriginal = message -> !storage.isForOneGroup(message);
        List<M> found = withOffsetId(
                id,
                Integer.MAX_VALUE,
                () -> newest(
                        storage.find(Criterion.id(id), SAME_ID_MAX, Integer.MAX_VALUE, isOriginal), SAME_ID_MAX, 0));
        return found.stream()
                .filter(isOriginal)
                .findFirst()
                .or(() -> found.stream().findFirst())
                .orElseThrow(() -> unknownMessage(topic, id));
    }

    /** Implements {@link MessageAdmin#byKey}. */
    public List<MessageView> byKey(String key, int countMax, int bodyBytesMax) {
        PageSize.checkCount(countMax);
        return storage.views(find(new Criterion(key, false, true), countMax, bodyBytesMax), bodyBytesMax);
    }

    /** Implements {@link MessageAdmin#search}. */
    public List<MessageView> search(String text, int countMax, int bodyBytesMax) {
        PageSize.checkCount(countMax);
        List<M> found =
                withOffsetId(text, bodyBytesMax, () -> find(new Criterion(text, true, true), countMax, bodyBytesMax));
        return storage.views(newest(Stream.of(found), countMax, bodyBytesMax), bodyBytesMax);
    }

    /**
     * Adds the message at an offset id to the matches, unless the text is a producer's id: RocketMQ's clients assign
     * ids that have the form of an offset id. Without an index, an offset id replaces the scan for matches.
     */
    private List<M> withOffsetId(String text, int bodyBytesMax, Supplier<List<M>> matches) {
        if (!storage.isIndexed()) {
            return storage.atOffsetId(text, bodyBytesMax).map(List::of).orElseGet(matches);
        }
        List<M> found = matches.get();
        return found.stream().anyMatch(message -> storage.header(message).id().equals(text))
                ? found
                : Merges.concat(storage.atOffsetId(text, bodyBytesMax).stream().toList(), found);
    }

    private List<M> find(Criterion criterion, int countMax, int bodyBytesMax) {
        return newest(storage.find(criterion, countMax, bodyBytesMax, message -> false), countMax, bodyBytesMax);
    }

    /** Merges the lists into the newest distinct messages that fit in a page. */
    private List<M> newest(Stream<List<M>> lists, int countMax, int bodyBytesMax) {
        return lists.filter(list -> !list.isEmpty()).reduce(List.of(), (kept, more) -> {
            Set<String> seen = new HashSet<>();
            PageSize size = new PageSize();
            return Stream.concat(kept.stream(), more.stream())
                    .map(message -> Map.entry(storage.header(message), message))
                    .sorted(Map.Entry.comparingByKey(
                            Comparator.comparing(MessageView::stored).reversed()))
                    .filter(found -> seen.add(found.getKey().offsetId()))
                    .limit(countMax)
                    .takeWhile(found ->
                            size.add(found.getKey(), Math.min(found.getKey().bodyBytes(), bodyBytesMax)))
                    .map(Map.Entry::getValue)
                    .toList();
        });
    }
}
