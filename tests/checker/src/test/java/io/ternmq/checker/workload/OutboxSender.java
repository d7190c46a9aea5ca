package io.ternmq.checker.workload;

import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Login;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A process that sends through the outbox's tables with default settings, and must not disturb the others. */
public final class OutboxSender {
    private static final String SALARIES = "salaries";
    private static final String PAID = "paid";
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int ORDERS_WITH_WRONG_SECRET = 12;

    private final Path directory;
    private final Recorder recorder;
    private final JavaClient client;
    private final DatabaseWorkload database;
    private final Actor actor;

    /** What the process is. */
    public enum Role {
        /** Another application, with a server of its own. It runs until it is killed. */
        SECOND_APPLICATION("payroll"),
        /** An instance of the first application with an outdated secret. It closes after some orders. */
        WRONG_SECRET("app3");

        private final String machine;

        Role(String machine) {
            this.machine = machine;
        }

        /** Returns the main class and its arguments. */
        public List<String> program(Path directory, String address, String url) {
            return List.of(OutboxSender.class.getName(), name(), directory.toString(), address, url);
        }
    }

    private OutboxSender(Role role, Path directory, String address, String url) throws IOException {
        this.directory = directory;
        recorder = new Recorder(directory, role.machine);
        Optional<Login> login = Login.load(directory)
                .filter(any -> role == Role.WRONG_SECRET)
                .map(valid -> new Login(valid.user(), "outdated-" + valid.secret(), ""));
        client = new JavaClient(address, builder -> builder.outbox(url), login, null);
        database = new DatabaseWorkload(url, client.api(), true);
        long start = Time.nowMicros() / 1_000;
        actor = new Actor(
                role.machine + "-outbox",
                client,
                recorder,
                start,
                role.machine + Long.toString(start, Character.MAX_RADIX));
    }

    public static void main(String[] arguments) throws IOException {
        Role role = Role.valueOf(arguments[0]);
        var sender = new OutboxSender(role, Path.of(arguments[1]), arguments[2], arguments[3]);
        if (role == Role.WRONG_SECRET) {
            sender.placeSomeOrders();
            System.exit(0);
        }
        sender.paySalaries();
    }

    private void placeSomeOrders() {
        recorder.record(actor.operation(Type.UNTIMED));
        for (int i = 0; i < ORDERS_WITH_WRONG_SECRET; i++) {
            database.place(actor);
            Time.letPass(PAUSE);
        }
        client.api().close();
    }

    /** A message that reaches the wrong server is missing from the final read of its own. */
    private void paySalaries() {
        Loop.untilDone(PAID, () -> database.createTable(PAID));
        Loop.untilDone(SALARIES, () -> client.createTopic(SALARIES, Map.of()));
        recorder.record(Operation.of(actor.name(), Type.CREATE_TOPIC).topic(SALARIES));
        while (!Phase.DRAINING.hasBegun(directory)) {
            database.place(actor, SALARIES, PAID);
            Time.letPass(PAUSE);
        }
        Loop.forever("final read", () -> {
            boolean _ = actor.read(SALARIES, true, () -> client.read(SALARIES))
                    && actor.read(PAID, true, () -> database.rows(PAID));
            Time.letPass(Duration.ofSeconds(4));
        });
    }
}
