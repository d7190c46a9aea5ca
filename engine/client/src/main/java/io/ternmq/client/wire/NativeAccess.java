package io.ternmq.client.wire;

import io.netty.util.NettyRuntime;

/** Detects whether native libraries can be loaded without a JVM warning on the application's console. */
public final class NativeAccess {

    private NativeAccess() {}

    public static boolean isQuiet() {
        return NettyRuntime.class.getModule().isNativeAccessEnabled();
    }
}
