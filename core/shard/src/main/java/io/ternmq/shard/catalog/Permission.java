package io.ternmq.shard.catalog;

/** A topic's permission bits, with RocketMQ's values. */
public final class Permission {
    public static final int READ = 4;

    public static final int WRITE = 2;

    /** Auto-created topics may inherit this topic's settings. Set only on the template topic. */
    public static final int INHERIT = 1;

    public static final int NONE = 0;

    public static final int ALL = READ | WRITE | INHERIT;

    private Permission() {}

    public static boolean isReadable(int permission) {
        return (permission & READ) != 0;
    }

    public static boolean isWritable(int permission) {
        return (permission & WRITE) != 0;
    }
}
