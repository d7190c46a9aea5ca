package io.ternmq.protocol.remoting;

/** The serialisation format of a frame's header. */
public enum HeaderFormat {
    JSON(0),
    BINARY(1);

    private final int code;

    HeaderFormat(int code) {
        this.code = code;
    }

    /** Returns the format code, stored in the top byte of the header length field. */
    public int code() {
        return code;
    }
}
