package io.ternmq.checker.workload;

import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Login;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates a user who sends and consumes, and then revokes the grants, disables or deletes the user, who keeps trying.
 * The first user does so for the whole run, so that its revocation must survive every fault. Not thread-safe.
 */
final class UserWorkload {
    private static final int STEPS_WITH_RIGHTS = 4;
    private static final int STEPS_PER_USER = 16;

    private final RestClient admin;
    private final String address;
    private final List<Guest> guests = new ArrayList<>();
    private int steps;

    private record Guest(Actor actor, JavaClient client) {}

    UserWorkload(RestClient admin, String address) {
        this.admin = admin;
        this.address = address;
    }

    void step(Actor operator) {
        if (steps == 0 && !admit(operator)) {
            return;
        }
        if (steps == STEPS_WITH_RIGHTS) {
            revoke(operator, guests.get(guests.size() - 1).actor().name());
        }
        guests.forEach(guest -> Senders.plain(guest.actor(), Topics.PLAIN));
        steps = (steps + 1) % STEPS_PER_USER;
        if (steps == 0 && guests.size() > 1) {
            guests.remove(1).client().api().close();
        }
    }

    /** Each attempt takes a new name, because a grant with an unknown outcome could undo a revocation. */
    private boolean admit(Actor operator) {
        String user = "guest-" + operator.nextId();
        var login = new Login(user, "secret-of-" + user, "");
        List<Map<String, Object>> grants = List.of(
                Map.of("kind", "topic", "pattern", Topics.PLAIN, "rights", List.of("send", "receive")),
                Map.of("kind", "group", "pattern", user, "rights", List.of("receive")));
        try {
            admin.putUser(user, Map.of("secret", login.secret(), "grants", grants));
        } catch (IOException e) {
            return false;
        }
        var client = new JavaClient(address, builder -> {}, Optional.of(login), null);
        var guest = new Actor(user, client, operator.recorder(), operator.random.nextLong(), operator.nextId());
        guest.recorder().record(guest.operation(Type.UNTIMED));
        Loop.untilDone(
                user,
                () -> client.api()
                        .consumer(user)
                        .startAt(StartAt.LATEST)
                        .on(Topics.PLAIN, message -> record(guest, message))
                        .start());
        guests.add(new Guest(guest, client));
        return true;
    }

    private static void record(Actor guest, ReceivedMessage message) {
        guest.recorder()
                .record(guest.operation(Type.DELIVER)
                        .topic(Topics.PLAIN)
                        .group(guest.name())
                        .at(JavaClient.name(message.partition()), -1)
                        .id(Payload.of(message.text()).id()));
    }

    private void revoke(Actor operator, String user) {
        Outcome _ = operator.change(operator.operation(Type.REVOKE).key(user), () -> {
            switch (operator.random.nextInt(3)) {
                case 0 -> admin.putUser(user, Map.of("grants", List.of()));
                case 1 -> admin.putUser(user, Map.of("enabled", false));
                default -> admin.deleteUser(user);
            }
        });
    }
}
