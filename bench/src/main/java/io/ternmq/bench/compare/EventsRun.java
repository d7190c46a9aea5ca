package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** The rounds of one {@code events-load} against one server. Closing it stops both. */
final class EventsRun implements AutoCloseable {
    private final String name;
    private final Server server;
    private final Tool.Running client;
    private final int roundCount;
    private final List<JsonLine> rounds = new ArrayList<>();

    EventsRun(String name, Server server, Tool.Running client, int roundCount) {
        this.name = name;
        this.server = server;
        this.client = client;
        this.roundCount = roundCount;
    }

    /** Measures all rounds. Several runs take turns, so that a change of the machine's speed affects them alike. */
    static void measure(List<EventsRun> runs, PrintStream out) throws IOException {
        while (runs.stream().anyMatch(EventsRun::hasNext)) {
            for (EventsRun run : runs) {
                if (run.hasNext()) {
                    out.println(run.name + " " + run.next());
                    out.flush();
                }
            }
        }
    }

    private boolean hasNext() {
        return rounds.size() < roundCount;
    }

    private JsonLine next() throws IOException {
        client.signal();
        JsonLine round = client.nextLine();
        rounds.add(round);
        return round;
    }

    List<JsonLine> rounds() {
        return rounds;
    }

    /** Saves Kafka's controlled shutdown. TernMQ stops normally, so that JFR writes its recording. */
    void killServer() throws InterruptedException {
        server.kill();
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
