package io.balsa.node;

import org.jspecify.annotations.Nullable;

/**
 * Describes an exceeded quota or low disk space.
 *
 * @param limit the quota for {@link Kind#QUOTA}, or the minimum free space for {@link Kind#DISK}, in bytes
 * @param actual the size of the state or the free space, respectively, in bytes
 */
public record SpaceAlarm(Kind kind, long limit, long actual) {
    /** The limit that was reached: the state's quota, or the minimum free space on the disk or in the state's map. */
    public enum Kind {
        QUOTA(1),
        DISK(2);

        /** The code that represents this kind in peer messages. */
        public final byte number;

        Kind(int number) {
            this.number = (byte) number;
        }

        /** Returns the kind with the given code, or null if the code is unknown. */
        public static @Nullable Kind of(byte number) {
            return switch (number) {
                case 1 -> QUOTA;
                case 2 -> DISK;
                default -> null;
            };
        }
    }
}
