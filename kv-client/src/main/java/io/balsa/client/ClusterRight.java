package io.balsa.client;

/** A cluster-wide permission of a {@link Role}. */
public enum ClusterRight {
    /** Grants no cluster-wide permission. */
    NONE,
    /** Allows reading status, metrics, members and elections. */
    VIEW,
    /** Allows changing members, leadership, roles and users. Includes {@link #VIEW} and {@link #BACKUP}. */
    OPERATE,
    /** Allows downloading backups, which contain every value. Includes {@link #VIEW}. */
    BACKUP
}
