package io.balsa.node;

/**
 * How a server uses its disk.
 *
 * @param fileBytes the disk space that the files of the log and the state take
 * @param liveBytes the size of the live data, including history
 * @param diskFreeBytes the free space on the file system
 * @param snapshotBytes the least disk space that a follower needs to receive this server's state
 * @param snapshotMissingBytes the disk space that this server lacks to receive the leader's state, or 0
 */
public record DiskUsage(
        long fileBytes, long liveBytes, long diskFreeBytes, long snapshotBytes, long snapshotMissingBytes) {
    public static final DiskUsage UNKNOWN = new DiskUsage(0, 0, 0, 0, 0);
}
