package io.ternmq.distribution;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** Run on Windows by {@link WindowsTest}. Windows cannot delete a file that is still mapped. */
final class EmbeddedApplication {
    private static final int COUNT = 100;

    private EmbeddedApplication() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (TernMQ mq = TernMQ.open("file:C:\\my queue\\data")) {
            for (int i = 0; i < COUNT; i++) {
                var _ = mq.send(Message.to("orders").key("k" + i).body("two books"));
            }
        }
        delete(Path.of("C:/my queue/data/shard-0/index"));
        try (TernMQ mq = TernMQ.open("file:///C:/my queue/data")) {
            var received = new CountDownLatch(COUNT);
            var _ = mq.consumer("billing")
                    .on("orders", order -> received.countDown())
                    .start();
            received.await();
        }
        delete(Path.of("C:/my queue"));
        System.out.println("received " + COUNT);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
