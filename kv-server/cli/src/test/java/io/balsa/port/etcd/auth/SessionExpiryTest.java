package io.balsa.port.etcd.auth;

import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.etcd.proto.AuthUserAddRequest;
import io.balsa.etcd.proto.AuthUserChangePasswordRequest;
import io.balsa.etcd.proto.AuthenticateRequest;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.EtcdCluster;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The expiry of a password's token costs no client its lease, while revocation does. */
@Tag("slow")
final class SessionExpiryTest {
    private static final int TOKEN_SECONDS = 3;
    private static final long TTL = 600;

    @Test
    void expiredTokenOnlyRenewsItsUsersLeasesUntilThePasswordChanges(@TempDir Path directory) throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1, "--etcd-token-seconds=" + TOKEN_SECONDS)) {
            EtcdCluster.Peer server = cluster.peer(0);
            String operator = enableAuthentication(server);
            String session;
            LeaseKeepAliveRequest own;
            try (EtcdClient connection = server.connect()) {
                session = connection
                        .call(
                                Methods.AUTHENTICATE,
                                AuthenticateRequest.newBuilder()
                                        .setName("app")
                                        .setPassword("secret")
                                        .build())
                        .getToken();
                EtcdClient app = connection.with("token", session);
                own = grant(app);
                renewBeyondTokenLifetime(app, own);
                app.call(Methods.PUT, put("app/renewals", "count as use").build());
            }
            // After a restart, the server knows as little about the token as another server does after a failover.
            server.node().stop();
            cluster.start(server);
            server.node().awaitReady();
            try (EtcdClient connection = server.connect()) {
                assertOnlyRenews(connection.with("token", session), own, connection.with("token", operator));
            }
        }
    }

    private static void assertOnlyRenews(EtcdClient app, LeaseKeepAliveRequest own, EtcdClient operator)
            throws InterruptedException {
        try (var renewals = app.open(Methods.LEASE_KEEP_ALIVE)) {
            renewals.send(own);
            assertThat(renewals.next().getTTL()).isEqualTo(TTL);
            assertThat(app.failure(Methods.PUT, put("app/late", "").build())).isEqualTo(Errors.INVALID_TOKEN);
            assertThat(app.failure(
                            Methods.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(own.getID()).build()))
                    .isEqualTo(Errors.INVALID_TOKEN);
            assertThat(app.start(Methods.LEASE_KEEP_ALIVE, grant(operator)).result())
                    .isEqualTo(Errors.PERMISSION_DENIED);

            operator.call(
                    Methods.USER_CHANGE_PASSWORD,
                    AuthUserChangePasswordRequest.newBuilder()
                            .setName("app")
                            .setPassword("changed")
                            .build());
            renewals.send(own);
            assertThat(renewals.awaitEnd()).isEqualTo(Errors.INVALID_TOKEN);
            assertThat(app.start(Methods.LEASE_KEEP_ALIVE, own).result()).isEqualTo(Errors.INVALID_TOKEN);
        }
    }

    private static void renewBeyondTokenLifetime(EtcdClient app, LeaseKeepAliveRequest lease) {
        try (var renewals = app.open(Methods.LEASE_KEEP_ALIVE)) {
            await().during(Duration.ofSeconds(TOKEN_SECONDS + 1))
                    .atMost(EtcdClient.WAIT_MAX)
                    .until(() -> {
                        renewals.send(lease);
                        return renewals.next().getTTL() == TTL;
                    });
        }
    }

    /** Creates the user "app", and returns the operator's token. */
    private static String enableAuthentication(EtcdCluster.Peer server) {
        try (EtcdClient etcd = server.connect();
                BalsaClient client = server.node().client().build()) {
            etcd.call(
                    Methods.USER_ADD,
                    AuthUserAddRequest.newBuilder()
                            .setName("app")
                            .setPassword("secret")
                            .build());
            client.access().putRole(Role.named("app").with("app/", Right.WRITE));
            client.access().putUser("app", List.of("app"));
            return client.access().enable().orElseThrow().secret();
        }
    }

    /** Grants a lease, and returns the request that renews it. */
    private static LeaseKeepAliveRequest grant(EtcdClient client) {
        long id = client.call(
                        Methods.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setTTL(TTL).build())
                .getID();
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }
}
