package io.ternmq.log.index;

import io.ternmq.log.storage.FileNames;

/** The block sizes. A queue starts with a small block, so that a million small queues stay cheap. */
enum BlockSize {
    SMALL(0, 16, 14),
    MEDIUM(1, 256, 10),
    LARGE(2, 4096, 6),
    /** Takes the place of a large block while its offsets belong to few batches. */
    RUNS(3, RunBlocks.RUNS_MAX, 7, RunBlocks.BLOCK_BYTES);

    static final int COUNT = 4;

    private static final int NUMBER_DIGITS = 4;

    private final int code;
    private final int entryCount;
    private final int fileShift;
    private final int blockBytes;
    private final int fileBytes;

    BlockSize(int code, int entryCount, int fileShift) {
        this(code, entryCount, fileShift, BlockLayout.blockBytes(entryCount));
    }

    BlockSize(int code, int entryCount, int fileShift, int blockBytes) {
        this.code = code;
        this.entryCount = entryCount;
        this.fileShift = fileShift;
        this.blockBytes = blockBytes;
        this.fileBytes = BlockLayout.fileBytes(blockBytes << fileShift);
    }

    /** Returns the code of this size in block handles, which is also its array index. */
    int code() {
        return code;
    }

    int entryCount() {
        return entryCount;
    }

    /** Returns log2 of the number of blocks per file. */
    int fileShift() {
        return fileShift;
    }

    int blocksPerFile() {
        return 1 << fileShift;
    }

    int blockBytes() {
        return blockBytes;
    }

    /** Returns the file size, which is at most about 6 MiB. */
    int fileBytes() {
        return fileBytes;
    }

    String fileName(int fileNumber) {
        return "blocks-" + entryCount + '-' + FileNames.padded(fileNumber, NUMBER_DIGITS);
    }

    static BlockSize at(int code) {
        return switch (code) {
            case 0 -> SMALL;
            case 1 -> MEDIUM;
            case 2 -> LARGE;
            default -> RUNS;
        };
    }
}
