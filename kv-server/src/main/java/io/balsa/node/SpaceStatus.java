package io.balsa.node;

import org.jspecify.annotations.Nullable;

/** Reports whether the cluster has enough disk space for writes. Thread-safe; answers at once. */
@FunctionalInterface
public interface SpaceStatus {
    /** Without limits. */
    SpaceStatus PLENTY = () -> null;

    /** Of any server whose disk counts; null: there is room. */
    @Nullable
    SpaceShortage shortage();
}
