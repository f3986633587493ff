package io.balsa.benchmarks.mainreport;

import java.util.Locale;

/** The comparisons of the {@link MainReport}, in its order. */
enum Section {
    FAILOVER(
            "Failover",
            """
            The milliseconds without an acknowledged write after the leader is killed or paused (`stop`), with each system's
            default and shortened timeouts ([method](README.md#failover)).""",
            "--systems balsa,etcd,zookeeper --rounds 0 --fail-over 5",
            "fail-over.csv",
            "failover.svg"),
    SMALL_VALUES(
            "Small values",
            """
            Values have 256 bytes, and each system is used through its Java client. Balsa's client batches concurrent calls.
            Gets are linearizable, except ZooKeeper's `sync` and read. "Delay" is ZooKeeper's `flushDelay` in milliseconds,
            which trades one caller's latency for larger batches. etcd always keeps a history, and Balsa only where stated.""",
            Section.JAVA_CLIENTS
                    + ",balsa-history --workloads put,get --clients 256,16,1 --settle 50 --seconds 2 --rounds 3",
            "runs.csv",
            "puts.svg"),
    LOCKS_AND_TRANSACTIONS(
            "Locks and transactions",
            """
            Each system is used through its Java client, ZooKeeper with Curator's recipes, and every result is checked
            ([method](README.md#measure-locks-transactions-and-other-operations)). The ratio is above 1 where Balsa is better.""",
            Tool.OPERATIONS,
            "--rows put:256,fenced-put:256,txn:1,txn:16,txn:256,lock:1,lock:16,lock:256,one-lock:16,semaphore:16,read-lock:16,"
                    + "read-write-lock:16 --warm-up 8 --seconds 2 --rounds 3",
            "operations.csv",
            ""),
    SEPARATE_CLIENTS(
            "Separate clients",
            """
            Each of 64 Java clients has its own connections and one call in flight, so Balsa's client cannot batch calls.
            The ratio is above 1 where Balsa is better.""",
            Tool.OPERATIONS,
            "--rows clients-put:64,clients-get:64 --warm-up 30 --seconds 2 --rounds 3",
            "operations.csv",
            ""),
    COMMAND_LINE(
            "Command line",
            "The elapsed time of `balsa get` and `etcdctl get`. The ratio is above 1 where Balsa is better.",
            Tool.OPERATIONS,
            "--systems balsa,etcd --rows command-get --warm-up 2 --seconds 3 --rounds 3",
            "operations.csv",
            ""),
    CLOUD_DISKS(
            "Cloud disks",
            "Small values, with a simulated delay of 2 ms in every flush. Half of the calls of `mix` are gets.",
            Section.JAVA_CLIENTS
                    + " --flush-delay-ms 2 --workloads mix,put,get --clients 256,1 --settle 50 --seconds 2 --rounds 3",
            "runs.csv",
            ""),
    PLAIN_HTTP(
            "Plain HTTP",
            "Each put is one request, and each caller has its own connection. etcd is used through its JSON gateway.",
            "--together --systems balsa-wrk,etcd-wrk --workloads put --clients 256 --settle 20 --seconds 3 --rounds 3",
            "runs.csv",
            ""),
    VALUE_SIZES(
            "Value sizes",
            "Callers overwrite 10,000 values of 16 KiB, which do not fit into Balsa's default write buffer.",
            Section.JAVA_CLIENTS + " --workloads put-16k --clients 256 --settle 10 --seconds 5 --rounds 3",
            "runs.csv",
            ""),
    KUBERNETES(
            "Kubernetes-like load",
            """
            The [calls of kube-apiserver](README.md#kubernetes-like-workloads), through the same light gRPC client. The longest
            operations are complete lists, which read 50 MB in 20 pages.""",
            "--together --systems balsa-etcd-light,etcd-light --workloads kubernetes --clients 256 --settle 35 --seconds 12 --rounds 3",
            "runs.csv",
            ""),
    LIFECYCLE(
            "Start, burst and failover",
            """
            A new cluster serves a light load and a burst. Then its leader is killed, and the successor gets the same burst
            ([method](README.md#lifecycle)). The servers are not warmed up.""",
            "--systems balsa,etcd,zookeeper --workloads lifecycle --clients 256 --seconds 7 --light-seconds 10 --rounds 3",
            "lifecycle.csv",
            "lifecycle.svg"),
    FLEET(
            "Fleet",
            """
            Each of 1,000 instances has a registration, a watch and a position in one of 100 elections ([method](README.md#measure-a-fleet)).
            "Leaders lost" refers to those elections, and "all confirmed after" is the time to recover. Each fault is injected once.
            Only Balsa's connections and requests are counted; an etcd instance always has one connection. A lateness of the
            generator above 1,000 ms invalidates a run.""",
            Tool.FLEET,
            "--systems balsa,etcd --instances 1000 --ramp-up 20 --settle 60 --seconds 20"
                    + " --faults leader_kill,rolling_restart,full_restart",
            "fleet.csv",
            "");

    /** With 256 callers, ZooKeeper is slower with a delay of 1 or 3 ms, and no faster with 30 ms. */
    private static final String JAVA_CLIENTS = "--together --systems balsa,etcd,zookeeper,zookeeper-delay-12";

    /** The programs that measure a section. */
    enum Tool {
        COMPARE("benchmarks/run compare", "--balsa-jar"),
        OPERATIONS("benchmarks/run operations", "--jar"),
        FLEET("benchmarks/run fleet", "--jar");

        final String program;
        final String jarOption;

        Tool(String program, String jarOption) {
            this.program = program;
            this.jarOption = jarOption;
        }
    }

    final String title;
    final String introduction;
    final Tool tool;
    /** The arguments of the tool. */
    final String arguments;
    /** The file of the tool that has the individual runs. */
    final String runs;
    /** The chart of the tool to show; empty for none. */
    final String chart;

    Section(String title, String introduction, String arguments, String runs, String chart) {
        this(title, introduction, Tool.COMPARE, arguments + " --warm-up 1 --etcd-quota-bytes 8000000000", runs, chart);
    }

    Section(String title, String introduction, Tool tool, String arguments, String runs, String chart) {
        this.title = title;
        this.introduction = introduction;
        this.tool = tool;
        this.arguments = arguments;
        this.runs = runs;
        this.chart = chart;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
