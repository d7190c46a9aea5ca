package io.ternmq.jdbc;

import io.ternmq.Message;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A process that sends orders, or books them, until it is killed. */
final class ShopProcess implements AutoCloseable {

    private static final String SELL = "sell";
    private static final String BOOK = "book";

    /** So that there are still orders to come when somebody is stopped. */
    private static final Duration BETWEEN_ORDERS = Duration.ofMillis(10);

    private static final ThreadLocal<Connection> CONNECTIONS = new ThreadLocal<>();

    private final Process process;

    private ShopProcess(List<String> args) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-XX:MetaspaceSize=128m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ShopProcess.class.getName()));
        command.addAll(args);
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Sends the numbers of a range, and notes in table {@code sold} which have a receipt. */
    static ShopProcess selling(String url, String prefix, int from, int to) throws IOException {
        return new ShopProcess(List.of(SELL, url, prefix, Integer.toString(from), Integer.toString(to)));
    }

    /** Puts each order into table {@code booked}, once. */
    static ShopProcess booking(String url, String prefix) throws IOException {
        return new ShopProcess(List.of(BOOK, url, prefix));
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** As {@code kill -9} does. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    void stop() throws IOException, InterruptedException {
        signal("-STOP");
    }

    void goOn() throws IOException, InterruptedException {
        signal("-CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill " + name + " " + process.pid())
                .start()
                .waitFor();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] args) throws SQLException {
        try (TernMQ mq = TernMQ.at(args[1])
                        .set("prefix", args[2])
                        .set("beat", "PT1S")
                        .open();
                Connection connection = DriverManager.getConnection(args[1])) {
            if (args[0].equals(SELL)) {
                sell(mq, connection, Integer.parseInt(args[3]), Integer.parseInt(args[4]));
            } else {
                mq.consumer("books")
                        .on("orders", order -> book(mq, args[1], order))
                        .concurrency(4)
                        .invisible(Duration.ofSeconds(10))
                        .retry(Retry.every(Duration.ofSeconds(1)).attempts(1_000))
                        .start();
                LockSupport.park();
            }
        }
    }

    private static void sell(TernMQ mq, Connection connection, int from, int to) throws SQLException {
        for (int order = from; order < to; order++) {
            LockSupport.parkNanos(BETWEEN_ORDERS.toNanos());
            boolean isSold = false;
            while (!isSold) {
                try {
                    mq.send(Message.to("orders").body(Integer.toString(order)));
                    isSold = true;
                } catch (OutcomeUnknownException e) { // it may be there: this number is nobody's promise
                    break;
                } catch (TernMQException e) {
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
            }
            if (isSold) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("INSERT INTO sold VALUES (" + order + ")");
                }
            }
        }
    }

    private static void book(TernMQ mq, String url, ReceivedMessage order) throws SQLException {
        Connection connection = connection(url);
        if (mq.once(order, connection)) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO booked VALUES (" + order.text() + ")");
            }
        }
        connection.commit();
    }

    /** Each thread has its own, as from a pool. */
    private static Connection connection(String url) throws SQLException {
        Connection known = CONNECTIONS.get();
        if (known == null) {
            known = DriverManager.getConnection(url);
            known.setAutoCommit(false);
            CONNECTIONS.set(known);
        }
        return known;
    }
}
