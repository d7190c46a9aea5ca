package io.ternmq.cli.message;

import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.cli.command.MessageLine;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The messages of one topic, for {@code tern list}. Reading them consumes nothing. */
interface TopicListing {

    /** @throws io.ternmq.InvalidRequestException if the topic does not exist */
    List<PartitionView> existingPartitions();

    /**
     * What to read. A null component matches everything.
     *
     * @param from replaces the offset
     * @param to exclusive
     * @param text a part of the body
     */
    record Search(
            @Nullable Instant from,
            @Nullable Instant to,
            @Nullable String key,
            @Nullable String orderingKey,
            @Nullable String text) {
        static Search from(@Nullable Instant from) {
            return new Search(from, null, null, null, null);
        }

        boolean skipsMessages() {
            return key != null || orderingKey != null || text != null;
        }
    }

    /** Returns whether bodies may be in a binary format that the server decodes. */
    default boolean hasSchemas() {
        return false;
    }

    /**
     * Returns the messages up to the end that the partition had when it was listed. Pages are read on demand.
     */
    Stream<MessageView> read(PartitionView partition, long offset, Search search, int pageCount);

    /** Passes on at most {@code countMax} of the messages that {@link #read} returns for any key. */
    default void readLines(
            PartitionView partition, long offset, @Nullable Instant from, int countMax, Consumer<MessageLine> sink) {
        read(partition, offset, Search.from(from), countMax)
                .limit(countMax)
                .map(MessageLine::of)
                .forEach(sink);
    }

    /** Finds a message by its id or its offset id. The default scans the topic. */
    default Optional<MessageView> byId(String id) {
        return existingPartitions().stream()
                .map(partition -> read(partition, 0, Search.from(null), Page.LIMIT_MAX)
                        .filter(message ->
                                message.id().equals(id) || message.offsetId().equals(id))
                        .findFirst())
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns a key's newest messages from an index, or empty if the caller must scan the topic instead. */
    default Optional<Stream<MessageView>> fromIndex(String key, int countMax) {
        return Optional.empty();
    }
}
