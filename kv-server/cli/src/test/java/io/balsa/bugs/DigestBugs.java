package io.balsa.bugs;

import static io.balsa.bugs.Bug.foundByServers;
import static io.balsa.bugs.Bug.simulated;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs in the comparison of state hashes, and bugs that this comparison must detect. */
final class DigestBugs {
    private DigestBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("the state hash still includes a deleted record", "1", "HashMatchesState", "NoDivergence")
                        .by(
                                "kv/machine/Records.java",
                                "        forget(key, before);\n        state.remove(key);",
                                "        state.remove(key);"),
                simulated("the hash is not in the checkpoint", "1", "HashMatchesState")
                        .by(
                                "kv/machine/Records.java",
                                "        state.put(Tables.STATE_HASH, Tables.numbers(index, hash));\n",
                                ""),
                simulated(
                                "the state hash still includes an overwritten record",
                                "1",
                                "HashMatchesState",
                                "NoDivergence")
                        .by(
                                "kv/machine/Records.java",
                                "        forget(key, before);\n        hash +=",
                                "        hash +="),
                simulated("a snapshot is installed and the old hash kept", "17", "HashMatchesState", "NoDivergence")
                        .by(
                                "kv/machine/KvStateMachine.java",
                                "        records.reload();\n",
                                "        if (revision.last() == 0) records.reload();\n"),
                simulated("the leader compares states at different indexes", "41", "NoDivergence")
                        .by(
                                "raft/StateComparisons.java",
                                "if (requestedIndex > 0 && digest.index() == requestedIndex) {",
                                "if (requestedIndex > 0 && digest.index() > 0) {"),
                simulated("a server reports its hash for the wrong index", "41", "NoDivergence")
                        .by("raft/Digests.java", "            if (index == lastIndex) {", "            {"),
                simulated("the leader's hash overrides the majority", "1", "NoDivergence")
                        .within(300)
                        .by(
                                "raft/StateComparisons.java",
                                "Long majority = majorityHash();",
                                "Long majority = hashes.get(raft.self());"),
                simulated("a diverged leader keeps running", "1", "DivergenceIsDetected")
                        .within(300)
                        .by(
                                "raft/StateComparisons.java",
                                "            raft.digests().compareWithMajority(raft.self(), majorityDigest);\n",
                                ""),
                simulated("a server compares its hash from the wrong index", "1", "NoDivergence")
                        .by(
                                "raft/Digests.java",
                                "majority.index() == 0 || majority.index() != response.index() ||",
                                "majority.index() == 0 || response.index() == 0 ||"),
                foundByServers("(found by the servers) reads modify a server's state", "23")
                        .by(
                                new Patch("kv/machine/Revision.java", "private long last;", "long last;"),
                                new Patch(
                                        "kv/machine/KvStateMachine.java",
                                        "        return queries.slice(query, workMax);",
                                        "        revision.last += query instanceof Query.Page ? 1 : 0;\n"
                                                + "        return queries.slice(query, workMax);")),
                foundByServers("(found by the servers) a restart forgets the revision", "1")
                        .by(
                                "kv/machine/Revision.java",
                                "last = stored == null ? 0 : Tables.number(stored, 0);",
                                "last = 0;"));
    }
}
