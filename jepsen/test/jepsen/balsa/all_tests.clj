(ns jepsen.balsa.all-tests
  "Runs every test namespace; what `mvn test` calls."
  (:require [clojure.test :as test]
            [jepsen.balsa.balancer-test]
            [jepsen.balsa.bank-test]
            [jepsen.balsa.cache-test]
            [jepsen.balsa.changes-test]
            [jepsen.balsa.checker-test]
            [jepsen.balsa.client-faults-test]
            [jepsen.balsa.client-lock-test]
            [jepsen.balsa.controls-test]
            [jepsen.balsa.counterexample-test]
            [jepsen.balsa.etcd-test]
            [jepsen.balsa.expiry-test]
            [jepsen.balsa.idempotency-test]
            [jepsen.balsa.jetcd-test]
            [jepsen.balsa.kv-test]
            [jepsen.balsa.linearizable-random-test]
            [jepsen.balsa.linearizable-test]
            [jepsen.balsa.lists-random-test]
            [jepsen.balsa.lists-test]
            [jepsen.balsa.lock-test]
            [jepsen.balsa.long-fork-test]
            [jepsen.balsa.nemesis-test]
            [jepsen.balsa.net-test]
            [jepsen.balsa.past-test]
            [jepsen.balsa.program-test]
            [jepsen.balsa.progress-test]
            [jepsen.balsa.queue-test]
            [jepsen.balsa.report-test]
            [jepsen.balsa.revisions-test]
            [jepsen.balsa.semaphore-test]
            [jepsen.balsa.set-test]
            [jepsen.balsa.spans-test]
            [jepsen.balsa.stale-test]
            [jepsen.balsa.tidy-test]
            [jepsen.balsa.watch-test]))

(defn -main
  "Ends with 1 unless every test passed."
  []
  (let [{:keys [test fail error]} (test/run-all-tests #"jepsen\.balsa\..*-test")]
    (shutdown-agents)
    (System/exit (if (and (pos? test) (zero? (+ fail error))) 0 1))))
