package io.balsa.client;

/** What a {@link Role} allows beside keys and locks. */
public enum ClusterRight {
    NONE,
    /** To see status, metrics, members and elections. */
    VIEW,
    /** To change members, leadership, roles and users; includes {@link #VIEW} and {@link #BACKUP}. */
    OPERATE,
    /** To download backups, which contain every value; includes {@link #VIEW}. */
    BACKUP
}
