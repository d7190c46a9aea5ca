package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TernMQ;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the public methods of the package {@code io.ternmq} with the calls in the programs' bytecode. */
class ModelCoverageTest {

    @Test
    void everyPublicMethodIsInTheModelTestOrExcludedWithAReason() throws Exception {
        String bytecode = bytecode();
        List<Class<?>> types = publicTypes();
        List<String> excluded = exclusions();

        List<String> missing = new ArrayList<>();
        for (Class<?> type : types) {
            List<String> uncalled = Stream.of(type.getDeclaredMethods())
                    .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                    .filter(method -> !isCalled(method, types, bytecode))
                    .map(ModelCoverageTest::name)
                    .toList();
            String whole = type.getSimpleName() + ".*";
            missing.addAll(!uncalled.isEmpty() && excluded.contains(whole) ? List.of(whole) : uncalled);
        }

        assertThat(missing).as("the methods that no program calls").containsExactlyInAnyOrderElementsOf(excluded);
    }

    /** Each paragraph is a reason, followed by indented names. */
    private static List<String> exclusions() throws IOException {
        List<String> names = new ArrayList<>();
        for (String paragraph : Files.readString(Path.of("src/test/resources/not-in-the-model.txt"))
                .split("\\R\\R", -1)) {
            assertThat(paragraph).as("a reason").matches("(?s)\\S.*");
            paragraph
                    .lines()
                    .filter(line -> line.startsWith(" "))
                    .forEach(line -> names.addAll(List.of(line.strip().split(" ", -1))));
        }
        return names;
    }

    /** Records, enums and exceptions only carry values. */
    private static List<Class<?>> publicTypes() throws IOException, URISyntaxException, ClassNotFoundException {
        Path location = Path.of(
                TernMQ.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<Class<?>> types = new ArrayList<>();
        try (FileSystem jar = Files.isDirectory(location) ? null : FileSystems.newFileSystem(location);
                Stream<Path> files = Files.list((jar == null ? location : jar.getPath("/")).resolve("io/ternmq"))) {
            for (String file : files.map(each -> each.getFileName().toString()).toList()) {
                if (file.endsWith(".class")) {
                    types.add(Class.forName("io.ternmq." + file.replace(".class", "")));
                }
            }
        }
        types.removeIf(type -> !Modifier.isPublic(type.getModifiers())
                || type.isRecord()
                || type.isEnum()
                || Throwable.class.isAssignableFrom(type));
        return types;
    }

    private static String bytecode() throws IOException {
        var text = new StringWriter();
        try (Stream<Path> files = Files.list(Path.of("target/test-classes/io/ternmq/contract"))) {
            Stream<String> programs = files.filter(
                            file -> file.getFileName().toString().matches("(\\w*Program|Target)\\b.*"))
                    .map(Path::toString);
            ToolProvider.findFirst("javap")
                    .orElseThrow()
                    .run(
                            new PrintWriter(text),
                            new PrintWriter(text),
                            Stream.concat(Stream.of("-v", "-p"), programs).toArray(String[]::new));
        }
        return text.toString();
    }

    /** A call through a subtype or a supertype counts, and so does a callback that the programs implement. */
    private static boolean isCalled(Method method, List<Class<?>> types, String bytecode) {
        Class<?> owner = method.getDeclaringClass();
        String signature = method.getName()
                + ':'
                + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .toMethodDescriptorString();
        return types.stream()
                        .filter(type -> owner.isAssignableFrom(type) || type.isAssignableFrom(owner))
                        .anyMatch(type -> bytecode.contains(type.getName().replace('.', '/') + '.' + signature))
                || bytecode.lines()
                        .anyMatch(line -> line.contains("InvokeDynamic")
                                && line.contains(':' + method.getName() + ":(")
                                && line.endsWith(owner.descriptorString()));
    }

    private static String name(Method method) {
        return method.getDeclaringClass().getSimpleName()
                + '.'
                + method.getName()
                + Stream.of(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(",", "(", ")"));
    }
}
