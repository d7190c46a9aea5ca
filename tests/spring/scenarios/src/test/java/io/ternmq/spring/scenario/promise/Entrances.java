package io.ternmq.spring.scenario.promise;

import io.ternmq.BatchHandler;
import io.ternmq.ConsumerBuilder;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.MessageHandler;
import io.ternmq.Producer;
import io.ternmq.ProducerBuilder;
import io.ternmq.ReaderBuilder;
import io.ternmq.RecallResult;
import io.ternmq.ReceiverBuilder;
import io.ternmq.RequestHandler;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.engine.MemberOptions;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds in the code every way in which a message is sent, cancelled or delivered. */
final class Entrances {

    private static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();

    /** A method is an entrance if its signature has one of these types, or its name begins like a send's. */
    private static final Pattern SIGNATURE = Pattern.compile(Stream.of(
                    Message.class,
                    SendReceipt.class,
                    RecallResult.class,
                    JobResult.class,
                    Producer.class,
                    ProducerBuilder.class,
                    TernMQ.class,
                    TernTemplate.class,
                    ReceiverBuilder.class,
                    ReaderBuilder.class,
                    MessageHandler.class,
                    BatchHandler.class,
                    RequestHandler.class)
            .map(type -> Pattern.quote(type.getName()) + "\\b(?!\\.)")
            .collect(Collectors.joining("|", "", "|\\.(send|cancel|request|consumer)\\w*\\(")));

    /** The classes of these modules are entrances if they make such a call. */
    private static final Map<Pattern, Pattern> CALLS = Map.of(
            Pattern.compile("^(protocols|core/mqtt-store)/"),
            Pattern.compile("essaging(\\(\\))?\\s*\\.(send\\w*|append|receive|read|fetch|directSender)\\("),
            Pattern.compile("^core/"),
            Pattern.compile("new ServerOrigin\\("),
            Pattern.compile("^engine/jdbc/"),
            Pattern.compile("(appender|waiting)(\\(\\))?\\s*\\.(append|put\\w*|join\\w*)\\(|\\.putAndSend\\("),
            Pattern.compile("^spring/"),
            Pattern.compile("(?m)^(?! *\\*).*template\\s*\\.send|consumer\\s*\\.(on|onBatch|answer)\\("));

    private static final Set<String> SKIPPED = Set.of("target", "node_modules", ".git");

    private final List<Path> sources = new ArrayList<>();

    Entrances() throws IOException {
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return SKIPPED.contains(directory.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".java")) {
                    sources.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    Set<String> all() {
        Set<String> found = new TreeSet<>();
        Stream.of(
                        Producer.class,
                        TernMQ.class,
                        TernTemplate.class,
                        ConsumerBuilder.class,
                        TernMQAutoConfiguration.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(Entrances::isEntrance)
                .forEach(method -> found.add(name(method)));
        Stream.of(MemberOptions.Mode.values()).forEach(mode -> found.add("Mode." + mode));
        for (Path file : sources) {
            String path = ROOT.relativize(file).toString().replace('\\', '/');
            CALLS.forEach((modules, call) -> {
                if (path.contains("/src/main/")
                        && modules.matcher(path).find()
                        && call.matcher(read(file)).find()) {
                    found.add(className(file));
                }
            });
        }
        return found;
    }

    private static boolean isEntrance(Method method) {
        return !method.isSynthetic()
                && !Modifier.isPrivate(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers())
                && SIGNATURE.matcher(method.toGenericString()).find();
    }

    private static String name(Method method) {
        return method.getDeclaringClass().getSimpleName()
                + '.'
                + method.getName()
                + Stream.of(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    /** @param test {@code Class#method} */
    boolean exists(String test) {
        String[] parts = test.split("#", 2);
        return sources.stream()
                .filter(file -> className(file).equals(parts[0]))
                .anyMatch(file -> read(file).contains("void " + parts[1] + '('));
    }

    private static String className(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
