package io.balsa.port.etcd.reference;

import java.io.IOException;
import java.util.List;

/** The etcdctl commands for users and roles whose transcripts are compared. They leave authentication off. */
final class EtcdctlAuthTour {
    private static final String COMMANDS = """
            auth enable
            user add root:secret
            user add root:secret
            user add system:client --new-user-password=pass
            user add nobody --no-password
            role add app
            role add app
            role add other
            role grant-permission app readwrite app/ --prefix
            role grant-permission app write exact
            role grant-permission app read exact
            role grant-permission other read  --prefix
            role grant-permission missing read a
            role get app
            role get other
            role get missing
            user grant-role system:client other
            user grant-role system:client app
            user grant-role system:client app
            user grant-role system:client missing
            user grant-role missing app
            user get system:client --detail
            user list
            role list
            role delete other
            role delete other
            user get system:client
            user revoke-role nobody app
            user delete nobody
            user delete nobody
            auth enable
            put app/a 1
            --user=system:client:pass put app/a 1
            CLIENT put app/a 1
            CLIENT get exact
            CLIENT put exact 1
            CLIENT get exactly
            CLIENT user get system:client
            CLIENT role get app
            CLIENT user get root
            CLIENT role get root
            CLIENT auth disable
            ROOT auth enable
            ROOT user list
            ROOT user delete operator
            ROOT user delete root
            ROOT user revoke-role root root
            ROOT role delete root
            ROOT role revoke-permission app app/ --prefix
            ROOT role revoke-permission app app/ --prefix
            CLIENT put app/a 2
            ROOT user revoke-role system:client app
            CLIENT get exact
            ROOT user passwd system:client --interactive=false
            ROOT user passwd missing --interactive=false
            CLIENT user get system:client
            --user=system:client --password=changed user get system:client
            ROOT auth disable
            del app/a
            """;

    private EtcdctlAuthTour() {}

    static List<String> transcript(Etcdctl etcdctl) throws IOException, InterruptedException {
        for (String command : COMMANDS.lines().toList()) {
            String line = command.replace("CLIENT", "--user=system:client --password=pass")
                    .replace("ROOT", "--user=root:secret");
            etcdctl.run(line, command.contains("passwd") ? new String[] {"changed"} : new String[0]);
        }
        return etcdctl.transcript();
    }
}
