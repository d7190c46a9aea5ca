package io.ternmq.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import org.agrona.DirectBuffer;

/**
 * Exports the JDK package {@code jdk.internal.misc} to Agrona, whose buffers need it, so that applications do not have
 * to start the JVM with {@code --add-opens}. The package is exported only to Agrona's module.
 */
public final class BufferAccess {

    private static final String PACKAGE = "jdk.internal.misc";
    /** The access mode of the JDK's trusted lookup, which bypasses all access checks. */
    private static final int TRUSTED = -1;

    private BufferAccess() {}

    /**
     * Exports the package. Must be called before the first buffer is used. Thread-safe and idempotent.
     *
     * @throws IllegalStateException if this JVM forbids the export; the message names the required JVM option
     */
    public static void open() {
        openTo(DirectBuffer.class.getModule());
    }

    static void openTo(Module buffers) {
        Module jdk = Object.class.getModule();
        if (jdk.isExported(PACKAGE, buffers)) {
            return;
        }
        try {
            trustedLookup()
                    .findVirtual(
                            Module.class,
                            "implAddExports",
                            MethodType.methodType(void.class, String.class, Module.class))
                    .invoke(jdk, PACKAGE, buffers);
        } catch (Throwable e) {
            throw new IllegalStateException(
                    "the JVM's options: no access to " + PACKAGE + "; add --add-opens java.base/" + PACKAGE + "="
                            + (buffers.isNamed() ? buffers.getName() : "ALL-UNNAMED"),
                    e);
        }
    }

    /**
     * Creates a trusted lookup through {@code ReflectionFactory}, the JDK class that lets serialisation libraries call
     * any constructor. That class is loaded by name, because some runtimes lack the module {@code jdk.unsupported}.
     */
    private static MethodHandles.Lookup trustedLookup() throws ReflectiveOperationException {
        Class<?> factoryClass = Class.forName("sun.reflect.ReflectionFactory");
        Constructor<?> privateConstructor =
                MethodHandles.Lookup.class.getDeclaredConstructor(Class.class, Class.class, int.class);
        Constructor<?> accessibleConstructor = (Constructor<?>) factoryClass
                .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(
                        factoryClass.getMethod("getReflectionFactory").invoke(null),
                        MethodHandles.Lookup.class,
                        privateConstructor);
        return (MethodHandles.Lookup) accessibleConstructor.newInstance(Object.class, null, TRUSTED);
    }
}
