package io.ternmq.protocol.remoting;

import org.jspecify.annotations.Nullable;

final class FrameHeader {
    final HeaderFormat format;
    final HeaderFields fields;
    int code;
    int language = LanguageCode.OTHER;
    int version;
    int opaque;
    int flag;

    @Nullable
    String remark;

    FrameHeader(HeaderFormat format, HeaderFields fields) {
        this.format = format;
        this.fields = fields;
    }

    FrameHeader with(HeaderFields newFields) {
        FrameHeader copy = new FrameHeader(format, newFields);
        copy.code = code;
        copy.language = language;
        copy.version = version;
        copy.opaque = opaque;
        copy.flag = flag;
        copy.remark = remark;
        return copy;
    }
}
