package io.balsa.storage.state;

/** Iterates over keys and values in one direction. */
interface Entries {
    /** Steps to the next one; false after the last. At first it stands before the first one. */
    boolean next();

    byte[] key();

    /** Whether this entry records the removal of its key, and so has no value. */
    boolean isRemoval();

    /** Returns a copy of the value, cut off after {@code bytesMax}. */
    byte[] value(int bytesMax);
}
