package io.ternmq.log.fault;

import java.io.IOException;

/** The file of a freed segment was deleted before a backup had read it, because sends needed its space. */
public final class SegmentFreedException extends IOException {
    private static final long serialVersionUID = 1L;

    public SegmentFreedException(long position) {
        super("the segment at position " + position + " was deleted, because the disk is short of space");
    }
}
