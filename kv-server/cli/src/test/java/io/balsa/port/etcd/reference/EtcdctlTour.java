package io.balsa.port.etcd.reference;

import java.io.IOException;
import java.util.List;

/** The etcdctl commands whose transcripts are compared. They need an empty store, and leave it empty. */
final class EtcdctlTour {
    private static final String KEY_COMMANDS = """
            get a -w json
            put a 1
            put a 2 --prev-kv
            put dir/x 9
            put dir/y 8 -w json
            put dir/z 7
            put a --ignore-value
            put missing --ignore-value
            get a
            get a --rev 2 -w json
            get a --rev 100
            get a dir/y
            get dir/ --prefix --limit 2 -w json
            get dir/ --prefix --keys-only --order DESCEND
            get dir/ --prefix --sort-by VALUE --print-value-only
            get b --from-key --hex
            get dir/ --prefix --count-only -w fields
            del dir/z --prev-kv
            del missing
            """;

    private final Etcdctl etcdctl;

    private EtcdctlTour(Etcdctl etcdctl) {
        this.etcdctl = etcdctl;
    }

    static List<String> transcript(Etcdctl etcdctl) throws IOException, InterruptedException {
        for (String command : KEY_COMMANDS.lines().toList()) {
            etcdctl.run(command);
        }
        EtcdctlTour tour = new EtcdctlTour(etcdctl);
        tour.transactions();
        tour.watchesAndCompaction();
        tour.leases();
        tour.locksAndElections();
        etcdctl.run("del a --from-key --prev-kv -w json");
        return etcdctl.transcript();
    }

    private void transactions() throws IOException, InterruptedException {
        etcdctl.run(
                "txn",
                "value(\"a\") = \"2\"",
                "mod(\"a\") > \"1\"",
                "",
                "put b 1",
                "get b",
                "del dir/y",
                "",
                "get a",
                "");
        etcdctl.run("txn -w json", "version(\"a\") < \"2\"", "", "put c 1", "", "get dir/ --prefix", "put c 2", "");
        etcdctl.run("txn", "", "put c 1", "put c 2", "", "");
    }

    private void watchesAndCompaction() throws IOException, InterruptedException {
        etcdctl.follow("watch a --rev 1", 9);
        etcdctl.follow("watch dir/ --prefix --rev 5 --prev-kv", 16);
        etcdctl.run("compaction 4");
        etcdctl.run("compaction 4");
        etcdctl.run("compaction 100");
        etcdctl.run("get a --rev 3");
        etcdctl.run("get a --rev 4");
        etcdctl.run("watch a --rev 2");
    }

    private void leases() throws IOException, InterruptedException {
        String lease = etcdctl.run("lease grant 600").get(0).split(" ", -1)[1];
        etcdctl.run("put leased 1 --lease " + lease);
        etcdctl.run("put leased 2 --ignore-lease");
        etcdctl.run("get leased -w json");
        etcdctl.run("lease list");
        for (int i = 0; i < 2; i++) { // The second time, the lease is gone.
            etcdctl.run("lease timetolive --keys " + lease);
            etcdctl.run("lease keep-alive --once " + lease);
            etcdctl.run("lease revoke " + lease);
        }
        etcdctl.run("put leased 3 --lease " + lease);
        etcdctl.run("get leased -w json");
    }

    private void locksAndElections() throws IOException, InterruptedException {
        etcdctl.run("lock --ttl 600 job printenv ETCD_LOCK_KEY ETCD_LOCK_REV");
        handOver("lock --ttl 600 job", "lock --ttl 600 job");
        handOver("elect job first", "elect job second");
    }

    /** The second command waits until the first is stopped. Each prints its key and value once it has its turn. */
    private void handOver(String first, String second) throws IOException, InterruptedException {
        long revision =
                Long.parseLong(etcdctl.run("put marker 1 -w json").get(0).replaceAll(".*\"revision\":(\\d+).*", "$1"));
        Process holder = etcdctl.start(first);
        etcdctl.read(holder, 2);
        Process waiter = etcdctl.start(second);
        try {
            etcdctl.follow("watch job/ --prefix --rev " + revision, 6);
            etcdctl.follow("elect --listen job", 2);
            Etcdctl.stop(holder);
            etcdctl.read(waiter, 2);
        } finally {
            Etcdctl.stop(holder);
            Etcdctl.stop(waiter);
        }
        etcdctl.run("get job/ --prefix -w json");
    }
}
