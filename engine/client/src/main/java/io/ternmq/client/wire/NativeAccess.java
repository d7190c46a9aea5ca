package io.ternmq.client.wire;

import io.netty.util.NettyRuntime;

/** Detects whether native libraries can be loaded without a JVM warning on the application's console. */
public final class NativeAccess {

    /**
     * From this Java version on, the JVM warns about loading native libraries, unless it was started with
     * {@code --enable-native-access}.
     */
    private static final int WARNS_SINCE = 24;

    private NativeAccess() {}

    public static boolean isQuiet() {
        if (Runtime.version().feature() < WARNS_SINCE) {
            return true;
        }
        try {
            // Reflection, because the method does not exist in Java 17, the compilation target.
            Module netty = NettyRuntime.class.getModule();
            return (boolean) Module.class.getMethod("isNativeAccessEnabled").invoke(netty);
        } catch (ReflectiveOperationException unknown) {
            return false;
        }
    }
}
