package io.ternmq.protocol.remoting;

/** The implementation language that a peer reports: a number in binary headers, a name in JSON. */
public final class LanguageCode {
    public static final int JAVA = 0;
    public static final int CPP = 1;
    public static final int OTHER = 7;
    public static final int GO = 9;
    public static final int NODE_JS = 13;

    private static final String[] NAMES = {
        "JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP", "GO", "PHP", "OMS", "RUST",
        "NODE_JS"
    };

    private LanguageCode() {}

    /** Returns the name for a code, or {@code OTHER} if it is unknown. */
    public static String name(int code) {
        return code >= 0 && code < NAMES.length ? NAMES[code] : NAMES[OTHER];
    }

    static int code(String name) {
        for (int code = 0; code < NAMES.length; code++) {
            if (NAMES[code].equals(name)) {
                return code;
            }
        }
        return OTHER;
    }
}
