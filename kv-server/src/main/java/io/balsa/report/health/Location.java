package io.balsa.report.health;

/**
 * Where a server runs, as its operator has declared it. An empty name is unknown.
 *
 * @param nodeName the machine or Kubernetes node
 * @param zone the availability zone
 */
public record Location(String nodeName, String zone) {
    public static final Location UNKNOWN = new Location("", "");
}
