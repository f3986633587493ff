package io.balsa.cli.lease;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.LeaseIdConverter;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.NotAppliedException;
import java.io.IOException;
import picocli.CommandLine.Parameters;

/**
 * A command that changes a lease. The HTTP API shows the leases of the etcd port, but reports them as missing when asked
 * to change them. This class then names the etcdctl command that works.
 */
abstract class NativeLeaseCommand extends ClientCommand {
    private final String etcdctlCommand;

    @Parameters(paramLabel = "ID", converter = LeaseIdConverter.class, description = "Lease id.")
    private long id;

    NativeLeaseCommand(String etcdctlCommand) {
        this.etcdctlCommand = etcdctlCommand;
    }

    abstract int call(BalsaClient client, long lease) throws IOException, InterruptedException;

    @Override
    protected final int call(BalsaClient client) throws IOException, InterruptedException {
        try {
            return call(client, id);
        } catch (NotAppliedException rejected) {
            if (!rejected.code().equals("lease_not_found") || !exists(client)) {
                throw rejected;
            }
            report("lease " + id + " was granted through the etcd port; try 'etcdctl lease " + etcdctlCommand + " "
                    + LeaseCommand.hex(id) + "'");
            return ExitCodes.NOT_FOUND;
        }
    }

    private boolean exists(BalsaClient client) {
        try {
            // A stale read could still find a native lease that has just ended.
            client.leaseInfo(id, CallOption.consistency(Consistency.LINEARIZABLE));
            return true;
        } catch (BalsaException missingOrUnreachable) {
            return false;
        }
    }
}
