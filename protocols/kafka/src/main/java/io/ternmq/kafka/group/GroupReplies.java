package io.ternmq.kafka.group;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupReply;
import io.ternmq.coordinator.MemberIdentity;
import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.AuthorizedOperations;
import io.ternmq.protocol.access.Principal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Translates the coordinator's replies. */
public final class GroupReplies {
    /** The errors that an operator should know of, because most responses cannot carry their explanation. */
    private static final Set<GroupError> LOGGED = Set.of(
            GroupError.COORDINATOR_NOT_AVAILABLE,
            GroupError.INVALID_REQUEST,
            GroupError.INVALID_GROUP_ID,
            GroupError.INVALID_SESSION_TIMEOUT,
            GroupError.GROUP_AUTHORIZATION_FAILED,
            GroupError.GROUP_ID_NOT_FOUND,
            GroupError.GROUP_MAX_SIZE_REACHED,
            GroupError.INCONSISTENT_GROUP_PROTOCOL);

    private GroupReplies() {}

    public static KafkaError error(GroupError error) {
        return KafkaError.valueOf(error.name());
    }

    /** Returns a receiver that responds to a member's request, and logs why the request was rejected. */
    public static <T, R> Consumer<GroupReply<T>> respond(
            KafkaExchange<R> exchange, Function<GroupReply<T>, R> response) {
        return reply -> exchange.connection().guard(() -> {
            if (LOGGED.contains(reply.error())) {
                exchange.connection().warn(reply.error().name(), "a group request failed: " + reply.detail());
            }
            exchange.respond(response.apply(reply));
        });
    }

    /**
     * Looks up one element after the other, so that a request for many groups has only one call in progress, and does
     * not hold the event loop.
     */
    public static <E, T> void inTurn(
            KafkaConnection client, Collection<E> elements, BiConsumer<E, Consumer<T>> lookup, Consumer<List<T>> done) {
        next(client, elements.iterator(), new ArrayList<>(), lookup, done);
    }

    private static <E, T> void next(
            KafkaConnection client,
            Iterator<E> rest,
            List<T> results,
            BiConsumer<E, Consumer<T>> lookup,
            Consumer<List<T>> done) {
        if (!rest.hasNext()) {
            done.accept(results);
        } else if (client.isOpen()) {
            lookup.accept(rest.next(), result -> {
                results.add(result);
                client.callerLoop().execute(() -> client.guard(() -> next(client, rest, results, lookup, done)));
            });
        }
    }

    /** Drops repeated groups, so that a small request cannot ask for a huge response. */
    public static Collection<String> distinct(List<String> groupIds) {
        Map<String, String> byStoredName = new LinkedHashMap<>();
        groupIds.forEach(id -> byStoredName.putIfAbsent(NameEscaping.escapeGroup(id), id));
        return byStoredName.values();
    }

    /** Returns the host as Kafka shows it. */
    static String host(MemberIdentity member) {
        return "/" + member.address().substring(0, member.address().lastIndexOf(':'));
    }

    /** Returns what a client that may see the group may do with it. */
    public static int operations(Principal principal, String group, boolean isWanted) {
        return isWanted ? AuthorizedOperations.ofGroup(principal, group) : MetadataApi.OPERATIONS_OMITTED;
    }
}
