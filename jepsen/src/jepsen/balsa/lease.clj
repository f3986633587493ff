(ns jepsen.balsa.lease
  "The register workload with lease reads: the leader relies on clocks, and serves reads without contacting its followers."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.register :as register]))

(def ^:private reads-min 10)

(defn check-leases
  "Counts the reads served at each consistency level. Returns :unknown unless at least reads-min were lease reads."
  [_test history]
  (let [served (frequencies (keep :consistency (history/calls history)))]
    {:valid? (if (<= reads-min (served "lease" 0)) true :unknown)
     :served-as served}))

(defn workload
  "Returns the register workload, configured to request lease reads and to start the servers with --read-leases."
  [opts]
  (-> (register/workload opts)
      (assoc :consistency "lease", :server-args ["--read-leases"], :enough check-leases)
      (update :checker #(checker/compose {:linearizable %, :leases check-leases}))))
