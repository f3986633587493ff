package io.balsa.bugs;

import static io.balsa.bugs.Bug.seenByClients;
import static io.balsa.bugs.Bug.simulated;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs in transactions and appends. */
final class TransactionBugs {
    private static final String TRANSACTIONS = "kv/machine/Transactions.java";

    private TransactionBugs() {}

    static List<Bug> all() {
        return List.of(
                seenByClients(
                                "(seen by clients) a failed increment does not roll back earlier operations",
                                "atomicity",
                                "TransfersAreAtomic")
                        .by(
                                TRANSACTIONS,
                                "return rejected.outcome;",
                                "keys.setAll(draft.changed, draft.order, null); return rejected.outcome;"),
                seenByClients("(seen by clients) a late retry of an append is applied twice", "22", "AppendedOnce")
                        .from(1_770)
                        .by(
                                "kv/machine/IdempotencyTable.java",
                                "new Attempt(oldest).outcome().revision();",
                                "Long.MIN_VALUE;"),
                simulated(
                                "a condition sees its own transaction's writes",
                                "atomicity",
                                "OutcomesFollowTheLog",
                                "WatchesFollowTheLog")
                        .by(
                                new Patch(TRANSACTIONS, "        boolean succeeded = true;", """
                                        boolean succeeded = true;
                                        Draft early = new Draft();
                                        try { txn.then().stream().limit(1).forEach(early::execute); }
                                        catch (RejectedException ignored) { }"""),
                                new Patch(
                                        TRANSACTIONS,
                                        "succeeded &= holds(condition)",
                                        "succeeded &= condition instanceof TxnCondition.SingleKey single ? single.holds(early.find(single.key())) : holds(condition)")),
                simulated(
                                "both branches of a transaction are executed",
                                "atomicity",
                                "OutcomesFollowTheLog",
                                "WatchesFollowTheLog")
                        .by(
                                TRANSACTIONS,
                                "        for (TxnOperation operation : succeeded ? txn.then() : txn.otherwise()) {",
                                """
                                        List<TxnOperation> both = new ArrayList<>(txn.then());
                                        both.addAll(txn.otherwise());
                                        for (TxnOperation operation : both) {"""),
                simulated(
                                "a transaction's operation does not see earlier operations",
                                "atomicity",
                                "OutcomesFollowTheLog",
                                "WatchesFollowTheLog")
                        .by(
                                TRANSACTIONS,
                                "return changed.containsKey(key) ? changed.get(key) : keys.find(key);",
                                "return keys.find(key);"),
                simulated(
                                "each change of a transaction gets a separate revision",
                                "atomicity",
                                "OutcomesFollowTheLog",
                                "ReadsAreCommitted",
                                "ReadsAreFresh",
                                "WatchesFollowTheLog")
                        .by(TRANSACTIONS, "        Outcome rejection = draft.unreadable", """
                                        draft.changed.forEach((key, next) -> {
                                            revision.nextEntry();
                                            keys.setAll(java.util.Collections.singletonMap(key, next), List.of(key), null);
                                        });
                                        draft.changed.clear();
                                        draft.order.clear();
                                        Outcome rejection = draft.unreadable"""));
    }
}
