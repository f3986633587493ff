package io.balsa.report.health;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cluster that the Helm chart runs. The chart owns the members and their settings, so the usual remedies would be
 * impossible or undone. A server cannot tell the chart from the Kustomize base that is rendered from it, so a remedy
 * that needs Helm also names the alternative.
 *
 * @param name the name of the StatefulSet
 */
public record HelmRelease(String name) {
    /** The address that {@code deploy/container/members} gives a server, in every release. */
    private static final Pattern POD_ADDRESS = Pattern.compile("([^.]+)-\\d+\\.\\1-servers\\.[^.]+\\.svc:\\d+");

    private static final String KUSTOMIZE = " With Kustomize, see \"Kustomize\" in docs/operating/kubernetes.md.";

    /** Returns the release of the server with this Raft address, if the chart runs it. */
    public static Optional<HelmRelease> of(String raftAddress) {
        Matcher address = POD_ADDRESS.matcher(raftAddress);
        return address.matches() ? Optional.of(new HelmRelease(address.group(1))) : Optional.empty();
    }

    /** Returns the finding with the chart's remedy, if that differs. */
    public Finding adapt(Finding finding) {
        String remedy = switch (finding.name()) {
            case HealthCheck.DOWN ->
                "Check the pod " + pod(finding.where()) + ". If its node is lost, follow "
                        + runbook("Replace a lost node") + ". Removing the member repairs nothing.";
            case "log-lost" ->
                "It is repaired within seconds. If this persists, follow " + runbook("Replace a volume") + " for "
                        + pod(finding.where()) + ".";
            case "data-missing" ->
                "If the other servers have a leader, follow " + runbook("Replace a volume") + " for "
                        + pod(finding.where()) + ". Otherwise take a backup before its pod stops.";
            case "no-room-for-snapshot" ->
                "Delete keys, or with Helm follow " + runbook("Grow the volumes") + "." + KUSTOMIZE;
            case "out-of-room" ->
                "Delete keys. With Helm, you can also raise the value settings.quota-mb, or follow "
                        + runbook("Grow the volumes") + "." + KUSTOMIZE;
            case "certificate-expires", "certificate-expired" -> "Follow " + runbook("Renew the certificate") + ".";
            case "even-voters", HealthCheck.TWO_VOTERS ->
                "Set replicas to 3 or 5, in the Helm values or the kustomization. If a pod's node is lost, follow "
                        + runbook("Replace a lost node") + ".";
            case SharedLocations.NODE ->
                "With Helm, upgrade the release with separateNodes=required: see " + runbook("Separate the servers")
                        + ". If one node is intended, set separateNodes=none." + KUSTOMIZE;
            case SharedLocations.ZONE ->
                "Provide nodes in three zones. With Helm, upgrade the release with separateZones=required." + KUSTOMIZE
                        + " If a volume keeps a pod pending, follow " + runbook("Replace a volume") + ".";
            default -> finding.mend();
        };
        return new Finding(finding.name(), finding.where(), finding.what(), remedy);
    }

    String withoutMajority() {
        return "Check the pods of " + name + ". If they are running, this server may be partitioned from them: query"
                + " another. If nodes are lost, follow " + runbook("Replace a lost node") + ". Only if a majority has"
                + " permanently lost or quarantined its data, continue with \"Restore or recover\".";
    }

    private String pod(String server) {
        return name + "-" + (Long.parseLong(server.substring(1)) - 1);
    }

    private static String runbook(String section) {
        return "\"" + section + "\" in docs/operating/runbooks/helm.md";
    }
}
