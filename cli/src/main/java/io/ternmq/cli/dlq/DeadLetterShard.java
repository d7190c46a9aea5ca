package io.ternmq.cli.dlq;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.terminal.UsageException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A group's dead letters in one shard, as they were when the command began. Offsets are unique only within a shard.
 *
 * @param endOffset the end offset (exclusive) when the command began. Dead letters from this offset on are ignored,
 *     because they may be messages that this command redrove and that failed again.
 */
record DeadLetterShard(String group, DeadLetterAdmin admin, long firstOffset, long endOffset) {

    /** @throws InvalidRequestException if the group has no dead letters */
    static List<DeadLetterShard> all(ServerAdmin admin, String group) {
        List<DeadLetterShard> found = new ArrayList<>();
        for (String broker : admin.shards()) {
            AdminAreas shard = admin.shard(broker);
            AdminException.ifFound(() -> shard.topics()
                            .partitions("%DLQ%" + group, Page.Request.first(1))
                            .items()
                            .get(0))
                    .ifPresent(queue -> found.add(
                            new DeadLetterShard(group, shard.deadLetters(), queue.firstOffset(), queue.endOffset())));
        }
        if (found.isEmpty()) {
            throw new InvalidRequestException(
                    "group '" + group + "' has no dead letters; 'tern dlq list' shows the groups that have some");
        }
        return found;
    }

    /** Returns the number of the group's dead letters that are unresolved. */
    static long left(ServerAdmin admin, String group) {
        return admin.deadLetters().summaries().stream()
                .filter(summary -> summary.group().equals(group))
                .mapToLong(DeadLetterAdmin.Summary::left)
                .sum();
    }

    record Located(DeadLetterShard shard, DeadLetter letter) {
        Located withoutBody() {
            return new Located(
                    shard,
                    new DeadLetter(
                            letter.group(),
                            letter.message().truncatedTo(0),
                            letter.originTopic(),
                            letter.isRedriven()));
        }
    }

    static Located at(List<DeadLetterShard> shards, long offset, int bodyBytesMax) {
        DeadLetterShard shard = shards.get(0);
        if (shards.size() > 1) {
            throw new UsageException("group '" + shard.group + "' has dead letters on " + shards.size()
                    + " brokers, so an offset is ambiguous; use --id");
        }
        return shard.admin.read(shard.group, offset, false, 1, bodyBytesMax).items().stream()
                .filter(letter -> letter.message().offset() == offset)
                .map(letter -> new Located(shard, letter))
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException("no dead letter at offset " + offset + " of group "
                        + shard.group + " (expected: " + shard.firstOffset + ".." + (shard.endOffset - 1) + ")"));
    }

    /**
     * Returns the newest dead letter with the given id. Several can have the same id, because a redriven message may
     * have failed again.
     */
    static Located withId(List<DeadLetterShard> shards, String id) {
        return shards.stream()
                .flatMap(shard ->
                        AdminException.ifFound(() -> new Located(shard, shard.admin.get(shard.group, id))).stream())
                .max(Comparator.comparing(found -> found.letter.message().stored()))
                .orElseThrow(() -> new InvalidRequestException(
                        "no dead letter with id '" + id + "' of group " + shards.get(0).group));
    }

    /** Returns the selected dead letters, oldest first. Pages are read on demand. */
    Stream<DeadLetter> read(DeadLetterAdmin.Selection selection, int pageSize) {
        Function<String, Page<DeadLetter>> read =
                cursor -> admin.select(group, selection, false, new Page.Request(cursor, pageSize), Integer.MAX_VALUE);
        return Stream.iterate(
                        read.apply(""), Objects::nonNull, page -> page.next() == null ? null : read.apply(page.next()))
                .flatMap(page -> page.items().stream())
                .takeWhile(letter -> letter.message().offset() < endOffset);
    }
}
