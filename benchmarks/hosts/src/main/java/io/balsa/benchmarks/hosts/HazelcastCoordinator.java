package io.balsa.benchmarks.hosts;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPGroup;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import java.time.Duration;
import java.util.List;

/** An embedded Hazelcast member with the CP subsystem. The report lists these settings; see method.md.template. */
final class HazelcastCoordinator implements Coordinator {
    private static final String LOOPBACK = "127.0.0.1";

    private final HazelcastInstance member;

    HazelcastCoordinator(int index, List<Integer> ports, Duration ttl) {
        Config config = new Config();
        restrictToLoopback(config, index, ports);
        config.setProperty("hazelcast.wait.seconds.before.join", "0");
        int ttlSeconds = Math.toIntExact(ttl.toSeconds());
        config.getCPSubsystemConfig()
                .setCPMemberCount(ports.size())
                .setSessionTimeToLiveSeconds(ttlSeconds)
                .setSessionHeartbeatIntervalSeconds(ttlSeconds / 4)
                .getRaftAlgorithmConfig()
                // Hazelcast adds up to 1 s at random, which gives the same range as Balsa's default.
                .setLeaderElectionTimeoutInMillis(1_000)
                // A follower suspects the leader after five missed heartbeats.
                .setLeaderHeartbeatPeriodInMillis(200);
        member = Hazelcast.newHazelcastInstance(config);
    }

    private static void restrictToLoopback(Config config, int index, List<Integer> ports) {
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        NetworkConfig network = config.getNetworkConfig();
        network.setPort(ports.get(index)).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(LOOPBACK);
        JoinConfig join = network.getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true);
        ports.forEach(port -> join.getTcpIpConfig().addMember(LOOPBACK + ":" + port));
    }

    @Override
    public Mutex mutex(String name) {
        FencedLock lock = member.getCPSubsystem().getLock(name);
        return () -> {
            lock.lockAndGetFence();
            return lock::unlock;
        };
    }

    /** The public API does not report the leader of a CP group. */
    @Override
    public boolean isRaftLeader() {
        RaftService raft = ((HazelcastInstanceProxy) member)
                .getOriginal()
                .node
                .getNodeEngine()
                .getService(RaftService.SERVICE_NAME);
        return raft.getLeadedGroups().stream().anyMatch(group -> group.getName().equals(CPGroup.DEFAULT_GROUP_NAME));
    }
}
