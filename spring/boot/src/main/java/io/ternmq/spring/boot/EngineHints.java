package io.ternmq.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/** Registers AOT hints for the engines, which are loaded by name because the address is known only at run time. */
final class EngineHints implements RuntimeHintsRegistrar {

    private static final List<String> ENGINES = List.of(
            "io.ternmq.embedded.EmbeddedProvider", "io.ternmq.client.TernProvider", "io.ternmq.jdbc.JdbcProvider");

    private static final List<String> SERVICES =
            List.of("META-INF/services/io.ternmq.spi.EngineProvider", "META-INF/services/io.ternmq.BodyConverter");

    /** Looked up by name to detect {@code @DSTransactional}, whether or not the application has that library. */
    private static final String DYNAMIC_TRANSACTIONS = "com.baomidou.dynamic.datasource.tx.TransactionContext";

    EngineHints() {}

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        ENGINES.forEach(engine ->
                hints.reflection().registerTypeIfPresent(loader, engine, MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS));
        hints.reflection().registerType(TypeReference.of(DYNAMIC_TRANSACTIONS), MemberCategory.INVOKE_PUBLIC_METHODS);
        SERVICES.forEach(hints.resources()::registerPattern);
        DeclaredDefinitions.DEFAULT_FILES.forEach(hints.resources()::registerPattern);
    }
}
