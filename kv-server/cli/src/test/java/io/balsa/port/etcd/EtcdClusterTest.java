package io.balsa.port.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.AlarmType;
import io.balsa.etcd.proto.AuthenticateRequest;
import io.balsa.etcd.proto.DefragmentResponse;
import io.balsa.etcd.proto.Member;
import io.balsa.etcd.proto.MemberListRequest;
import io.balsa.etcd.proto.MoveLeaderRequest;
import io.balsa.etcd.proto.StatusResponse;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Cluster, Maintenance and Auth services on three real servers. */
final class EtcdClusterTest {
    private static EtcdCluster cluster;
    private static EtcdClient first;
    private static EtcdClient second;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new EtcdCluster(directory, 3, "--quota-mb=1");
        first = cluster.peer(0).connect();
        second = cluster.peer(1).connect();
    }

    @AfterAll
    static void stop() {
        first.close();
        second.close();
        cluster.close();
    }

    private static List<Member> members(EtcdClient client) {
        return client.call(
                        Methods.MEMBER_LIST,
                        MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    private static void awaitAllUrls(EtcdClient client) {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(() -> assertThat(members(client))
                        .flatMap(Member::getClientURLsList)
                        .isEqualTo(IntStream.range(0, 3)
                                .mapToObj(i ->
                                        "http://127.0.0.1:" + cluster.peer(i).port())
                                .toList()));
    }

    @Test
    void everyServerListsTheSameMembersAndKeepsTheUrlOfAStoppedOne() throws Exception {
        awaitAllUrls(first);
        awaitAllUrls(second);
        List<Member> members = members(first);
        assertThat(members(second)).isEqualTo(members);
        assertThat(members).extracting(Member::getName).containsExactly("n1", "n2", "n3");
        assertThat(members).extracting(Member::getID).doesNotHaveDuplicates().allMatch(id -> id > 0);

        cluster.peer(2).node().stop();
        assertThat(members(first)).isEqualTo(members);
        cluster.start(cluster.peer(2));
        try (EtcdClient third = cluster.peer(2).connect()) {
            awaitAllUrls(third);
            assertThat(members(third)).isEqualTo(members);
        }
    }

    @Test
    void statusAndHealthResponsesMatchEtcd() throws IOException {
        StatusResponse status = second.call(Methods.STATUS);
        assertThat(status.getVersion()).isEqualTo("3.5.30");
        assertThat(status.getHeader().getMemberId())
                .isEqualTo(members(first).get(1).getID());
        assertThat(status.getHeader().getClusterId())
                .isPositive()
                .isEqualTo(first.call(Methods.STATUS).getHeader().getClusterId());
        assertThat(status.getRaftTerm()).isPositive();
        assertThat(second.get("/version"))
                .isEqualTo(new EtcdClient.Reply(200, "{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}"));
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(() -> assertThat(second.get("/health"))
                        .isEqualTo(new EtcdClient.Reply(200, "{\"health\":\"true\",\"reason\":\"\"}")));
        assertThat(second.post("/v3/cluster/member/list", "").body())
                .contains("\"cluster_id\":\"", "\"ID\":\"", "\"clientURLs\":[");
        assertThat(second.call(Methods.DEFRAGMENT)).isEqualTo(DefragmentResponse.getDefaultInstance());
    }

    @Test
    void readyzChecksCanBeExcludedByQueryParameterOrSelectedByPath() throws IOException {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(
                        () -> assertThat(second.get("/readyz?verbose&exclude=data_corruption&exclude=non_learner"))
                                .isEqualTo(new EtcdClient.Reply(
                                        200, "[+]serializable_read ok\n[+]linearizable_read ok\nok\n")));
        assertThat(second.get("/readyz/non_learner?verbose").body()).isEqualTo("[+]non_learner ok\nok\n");
        assertThat(second.get("/livez/linearizable_read").status()).isEqualTo(404);
        assertThat(second.options("/health")).isEqualTo(new EtcdClient.Reply(200, ""));
        assertThat(second.options("/v3/kv/put").status())
                .as("no cross-site requests")
                .isEqualTo(501);
    }

    @Test
    void moveLeaderSentToAFollowerTransfersLeadership() {
        try (EtcdClient follower = cluster.find(false).connect()) {
            moveLeader(follower, follower.call(Methods.STATUS).getHeader().getMemberId());
        }
        assertThat(second.failure(
                        Methods.MOVE_LEADER,
                        MoveLeaderRequest.newBuilder().setTargetID(1).build()))
                .isEqualTo(Errors.BAD_TRANSFEREE);
    }

    /** A transfer may time out on a busy machine, and is then requested again. */
    private static void moveLeader(EtcdClient client, long target) {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .ignoreExceptionsInstanceOf(io.grpc.StatusRuntimeException.class)
                .until(() -> client.call(
                                Methods.MOVE_LEADER,
                                MoveLeaderRequest.newBuilder()
                                        .setTargetID(target)
                                        .build())
                        != null);
        assertThat(client.call(Methods.STATUS).getLeader()).isEqualTo(target);
    }

    @Test
    void exceededQuotaRaisesANoSpaceAlarmThatClearsOnceDataIsDeleted() throws IOException {
        assertThat(first.call(Methods.ALARM).getAlarmsList()).isEmpty();
        cluster.peer(0).node().balsa("put", "large", "x".repeat(1 << 20));
        await().atMost(EtcdClient.WAIT_MAX)
                .until(() -> first.call(Methods.ALARM).getAlarmsCount() == 1);
        assertThat(first.call(Methods.ALARM).getAlarms(0).getAlarm()).isEqualTo(AlarmType.NOSPACE);
        assertThat(first.call(Methods.STATUS).getErrors(0)).contains("alarm:NOSPACE");
        assertThat(first.get("/health"))
                .isEqualTo(new EtcdClient.Reply(503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}"));

        for (String probe : List.of("/health?exclude=NOSPACE", "/livez", "/readyz")) {
            await().atMost(EtcdClient.WAIT_MAX).until(() -> first.get(probe).status() == 200);
        }
        assertThat(first.get("/health?exclude=CORRUPT&serializable=true").status())
                .isEqualTo(503);

        cluster.peer(0).node().balsa("del", "large");
        await().atMost(EtcdClient.WAIT_MAX)
                .until(() -> first.get("/health").status() == 200
                        && second.get("/health").status() == 200);
        assertThat(first.call(Methods.ALARM).getAlarmsList()).isEmpty();
    }

    @Test
    void authStatusAndAuthenticateCallsReportThatAuthenticationIsDisabled() {
        assertThat(second.call(Methods.AUTH_STATUS).getEnabled()).isFalse();
        assertThat(second.failure(
                        Methods.AUTHENTICATE,
                        AuthenticateRequest.newBuilder().setName("root").build()))
                .isEqualTo(Errors.AUTHENTICATION_OFF);
    }
}
