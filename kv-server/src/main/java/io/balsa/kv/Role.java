package io.balsa.kv;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What its users may do.
 *
 * @param name see {@link #isName}, or IllegalArgumentException
 * @param grants at most {@link #GRANTS_MAX}
 */
public record Role(String name, List<Grant> grants, OfCluster cluster) {
    public static final int NAME_BYTES_MAX = 64;
    public static final int GRANTS_MAX = 64;

    /** Of those who may do everything. It is always there and cannot be changed; so is the user of that name, who has it. */
    public static final String OPERATOR = "operator";

    static final Role OF_OPERATORS = new Role(OPERATOR, List.of(new Grant(new byte[0], Right.ALL)), OfCluster.OPERATE);

    /** What may be done with keys and locks. */
    public enum Right {
        READ(1),
        WRITE(2),
        LOCK(4),
        WATCH(8);

        static final int ALL = 15;

        /** Of a {@link Grant}. */
        public final int bit;

        Right(int bit) {
            this.bit = bit;
        }
    }

    /** What may be done with the cluster itself. The later ones include those in front. */
    public enum OfCluster {
        /** Be known, and no more. */
        NOTHING(0),
        /** See how it is. */
        VIEW(1),
        /** Download a backup. */
        BACKUP(3),
        /** Change who belongs to it, who leads, and who may do what. */
        OPERATE(2);

        public final byte number;

        OfCluster(int number) {
            this.number = (byte) number;
        }

        /** Null: none has that number. */
        public static @Nullable OfCluster numbered(int number) {
            return Arrays.stream(values())
                    .filter(right -> right.number == number)
                    .findAny()
                    .orElse(null);
        }
    }

    /**
     * Some rights on all keys, and locks, whose names begin with {@code keys.start()}.
     *
     * @param rights a {@link Right#bit} each; none, or ones that there are not, is an IllegalArgumentException
     */
    public record Grant(KeyRange keys, int rights) {
        public Grant {
            if (rights <= 0 || rights > Right.ALL || keys.start().length > Key.BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a grant requires a prefix of at most " + Key.BYTES_MAX + " bytes and at least one permission");
            }
        }

        public Grant(byte[] prefix, int rights) {
            this(KeyRange.ofPrefix(prefix), rights);
        }
    }

    public Role {
        checkName(name);
        if (grants.size() > GRANTS_MAX) {
            throw new IllegalArgumentException("a role can have at most " + GRANTS_MAX + " grants");
        }
        grants = List.copyOf(grants);
    }

    /** Whether one of its grants covers the whole range. */
    boolean may(Right right, KeyRange range) {
        for (Grant grant : grants) {
            if ((grant.rights & right.bit) != 0 && grant.keys.contains(range)) {
                return true;
            }
        }
        return false;
    }

    /** Whether users and roles can be called so: 1 to 64 letters, digits and {@code . _ - @} of ASCII. */
    public static boolean isName(String text) {
        return !text.isEmpty()
                && text.length() <= NAME_BYTES_MAX
                && text.chars()
                        .allMatch(c -> (c >= 'a' && c <= 'z')
                                || (c >= 'A' && c <= 'Z')
                                || (c >= '0' && c <= '9')
                                || ".-_@".indexOf(c) >= 0);
    }

    static void checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("a user or role name must consist of 1 to " + NAME_BYTES_MAX
                    + " letters, digits, dots, hyphens, underscores and @");
        }
    }
}
