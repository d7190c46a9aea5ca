package io.ternmq.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Registers AOT hints for the engines, which are loaded by name because the address is known only at run time. */
final class EngineHints implements RuntimeHintsRegistrar {

    private static final List<String> ENGINES = List.of(
            "io.ternmq.embedded.EmbeddedProvider", "io.ternmq.client.TernProvider", "io.ternmq.jdbc.JdbcProvider");

    private static final List<String> SERVICES =
            List.of("META-INF/services/io.ternmq.spi.EngineProvider", "META-INF/services/io.ternmq.BodyConverter");

    EngineHints() {}

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        ENGINES.forEach(engine ->
                hints.reflection().registerTypeIfPresent(loader, engine, MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS));
        SERVICES.forEach(hints.resources()::registerPattern);
    }
}
