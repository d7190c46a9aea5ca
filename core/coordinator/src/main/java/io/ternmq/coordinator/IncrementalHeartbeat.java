package io.ternmq.coordinator;

import io.ternmq.admin.NameEscaping;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.coordinator.GroupRequest.RenewIncremental;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.Callback;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs one heartbeat of an incremental group: authorizes it, and matches its regular expression off the shard thread. */
final class IncrementalHeartbeat {
    private final Coordinator coordinator;
    private final Client client;
    private final Principal principal;
    private final MemberOrigin origin;
    private final RenewIncremental request;
    private final Callback<GroupReply<RenewedMember>> callback;

    IncrementalHeartbeat(
            Coordinator coordinator,
            Client client,
            RenewIncremental request,
            Callback<GroupReply<RenewedMember>> callback) {
        this.coordinator = coordinator;
        this.client = client;
        this.principal = client.principal();
        this.origin = MemberOrigin.of(client);
        this.request = request;
        this.callback = callback;
    }

    /** Call on the client's event loop. */
    void start() {
        principal.requireReceive(request.group());
        for (String topic : Objects.requireNonNullElse(request.topics(), List.<String>of())) {
            if (!principal.mayViewTopic(topic)) {
                callback.onSuccess(GroupReply.failed(
                        GroupError.TOPIC_AUTHORIZATION_FAILED,
                        "no right on the topic '" + NameEscaping.unescape(topic) + "'"));
                return;
            }
        }
        if (request.epoch() == 0) {
            coordinator.admit(client, request.group());
        } else if (request.epoch() > 0) {
            coordinator.readmit(client, request.group());
        }
        String regex = request.regex();
        if (regex == null || regex.isEmpty()) {
            run(GroupReply.of(List.of()));
        } else {
            LoopReplies loop = client.replies();
            coordinator.matcher().match(regex, principal, matched -> loop.run(() -> run(matched)));
        }
    }

    private void run(GroupReply<List<String>> matched) {
        List<String> matches = matched.value();
        if (matches == null) {
            callback.onSuccess(matched.asFailure());
            return;
        }
        coordinator.run(client, request.group(), request.epoch() == 0, callback, (stored, reply, nowMs) -> {
            Function<IncrementalGroup, String> renew = group -> group.heartbeat(request, matches, origin, reply, nowMs);
            String memberId = request.epoch() == 0
                    ? stored.joinIncremental(renew, nowMs)
                    : renew.apply(stored.incrementalOf(request.member().id()));
            String regex = stored.incrementalOf(memberId).takeOutdatedRegex(memberId);
            if (regex != null) {
                coordinator.matcher().match(regex, principal, again -> update(memberId, regex, again.value()));
            }
        });
    }

    /** @param matches null if matching has failed */
    private void update(String memberId, String regex, @Nullable List<String> matches) {
        coordinator.runQuietly(request.group(), (stored, reply, nowMs) -> {
            if (matches == null) {
                stored.incrementalOf(memberId).forgetMatching(memberId);
            } else {
                stored.incrementalOf(memberId).setMatches(memberId, regex, matches);
            }
        });
    }
}
