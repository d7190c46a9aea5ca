package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Admin;
import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.Lease;
import io.ternmq.Producer;
import io.ternmq.ProducerBuilder;
import io.ternmq.Reader;
import io.ternmq.ReaderBuilder;
import io.ternmq.Receiver;
import io.ternmq.ReceiverBuilder;
import io.ternmq.ReservedSend;
import io.ternmq.Schedules;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TopicMessages;
import io.ternmq.Transaction;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModelCoverageTest {

    private static final List<Class<?>> OPERATIONS = List.of(
            Admin.class,
            ConsumerBuilder.class,
            DeadLetterQueue.class,
            DelayedQueue.class,
            Lease.class,
            Producer.class,
            ProducerBuilder.class,
            Reader.class,
            ReaderBuilder.class,
            Receiver.class,
            ReceiverBuilder.class,
            ReservedSend.class,
            Schedules.class,
            Subscription.class,
            TernMQ.class,
            TopicMessages.class,
            Transaction.class);

    /** Overloads count as one method. */
    @Test
    void everyOperationIsInTheModelTestOrExcludedWithAReason() throws IOException {
        var bytecode = new StringWriter();
        ToolProvider.findFirst("javap")
                .orElseThrow()
                .run(
                        new PrintWriter(bytecode),
                        new PrintWriter(bytecode),
                        "-v",
                        "-p",
                        "target/test-classes/io/ternmq/contract/EngineProgram.class");
        String calls = bytecode.toString();
        List<String> excluded = Files.readAllLines(Path.of("src/test/resources/not-in-the-model.txt")).stream()
                .filter(line -> line.startsWith(" "))
                .flatMap(line -> Stream.of(line.strip().split(" ", -1)))
                .toList();

        assertThat(OPERATIONS.stream()
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(method ->
                                Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                        .map(method -> method.getDeclaringClass().getSimpleName() + '.' + method.getName())
                        .distinct()
                        .filter(name -> !calls.contains("io/ternmq/" + name + ':')))
                .containsExactlyInAnyOrderElementsOf(excluded);
    }
}
