import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Receiver;
import io.ternmq.Schedule;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TransactionChecker;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The application of write-released-databases. It compiles against every release, and so calls newer methods by
 * reflection. ReleasedDatabaseTest has what the queue must answer afterwards.
 */
class DatabaseWriter {
    static final Duration TEN_YEARS = Duration.ofDays(3650);

    /** Takes the database's URL, and the release's minor version, which is 0 before 0.1. */
    public static void main(String[] arguments) throws Exception {
        String url = arguments[0];
        int version = Integer.parseInt(arguments[1]);
        queue(url, version);
        if (version >= 3) {
            outbox(url, version);
        }
        Runtime.getRuntime().halt(0); // closing would roll the half message back
    }

    static void queue(String url, int version) throws Exception {
        TernMQ mq = TernMQ.at(url)
                .set("retention.time", "87600h")
                .transactions("shop", message -> TransactionChecker.Decision.UNKNOWN)
                .open();
        for (String topic : List.of("orders", "payments", "reminders", "receipts")) {
            mq.admin().putTopic(topic, 2);
        }
        orders(mq, 0);
        try (Receiver billing = mq.receiver("billing", "orders").open();
                Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            for (int i = 0; i < 6; i++) {
                Lease lease = receive(billing);
                mq.once(lease.message(), connection);
                connection.commit();
                lease.ack();
            }
        }
        orders(mq, 6);
        try (Receiver ledger = mq.receiver("ledger", "payments").open()) {
            mq.send(Message.to("payments").body("unreadable"));
            receive(ledger).deadLetter();
            mq.send(Message.to("payments").body("postponed"));
            receive(ledger).nack(Duration.ofSeconds(20));
        }
        mq.send(Message.to("reminders").body("in ten years").delay(TEN_YEARS));
        if (version >= 1) {
            mq.admin().putTopic("orders", 2, Map.of("deduplication.window", "1h"));
            mq.admin().schedules().put(Schedule.every("report", Duration.ofDays(1), Message.to("reports").body("report")));
            mq.admin().schedules().pause("report");
        }
        if (version >= 4) {
            mq.send(job("kept", "kept job"));
            mq.send(job("replaced", "first version"));
            mq.send(job("replaced", "second version"));
        }
        mq.prepare(Message.to("receipts").body("paid"));
    }

    /** No server listens, so the messages stay in the tables. */
    static void outbox(String url, int version) throws Exception {
        TernMQBuilder builder = TernMQ.at("tern://127.0.0.1:14911");
        TernMQBuilder.class.getMethod("outbox", Object.class).invoke(builder, url);
        TernMQ mq = builder.open();
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            Producer joined = mq.joining(connection);
            orders(joined, 0);
            joined.send(Message.to("reminders").body("in ten years").delay(TEN_YEARS));
            if (version >= 4) {
                joined.send(job("kept", "kept job"));
            }
            connection.commit();
        }
    }

    static void orders(Producer producer, int first) {
        for (int i = first; i < first + 6; i++) {
            producer.send(Message.to("orders")
                    .body("order " + i)
                    .key("k" + i)
                    .tag("paid")
                    .orderingGroup("customer-" + i % 6)
                    .property("shop", "Zürich"));
        }
    }

    static Message job(String key, String body) throws Exception {
        Message message = Message.to("reindex").body(body).delay(TEN_YEARS);
        return (Message) Message.class.getMethod("replacing", String.class).invoke(message, key);
    }

    static Lease receive(Receiver receiver) {
        return receiver.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(20)).get(0);
    }
}
