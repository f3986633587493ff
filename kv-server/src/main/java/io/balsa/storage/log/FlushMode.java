package io.balsa.storage.log;

/** Selects the thread that flushes a plain append. Servers adapt; the fixed modes make tests independent of the disk. */
public enum FlushMode {
    /** The caller's thread while the disk is very fast and has not stalled recently, and otherwise the background. */
    ADAPTIVE,
    BLOCKING,
    BACKGROUND
}
