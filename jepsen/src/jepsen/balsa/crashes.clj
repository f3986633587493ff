(ns jepsen.balsa.crashes
  "Fails a run in which a server exited without an injected fault, or logged an error or a stack trace. This needs a separate
  check, because a server halts if an invariant is violated, and to clients such a halt looks like an injected kill."
  (:require [jepsen.balsa.history :as history])
  (:import (io.balsa.testkit FailureMonitor)))

(def ^:private examples-max 10)

(defn record!
  "Records in the history any unexpected server exits and logged errors since the previous call."
  [{:keys [db history]}]
  (locking (:monitors db)
    (doseq [[node ^FailureMonitor monitor] @(:monitors db)
            failure (.poll monitor (if (@(:corrupt db) node) FailureMonitor/CORRUPTION []))]
      (history/record! history {:process :observer, :type :info, :f :server-failure, :node node, :value failure}))))

(defn monitor!
  "Starts monitoring a node's server process, replacing any previous monitor of that node."
  [{:keys [db] :as test} node server]
  (record! test)
  (swap! (:monitors db) assoc node (FailureMonitor. server)))

(defn expect-corruption!
  "Sets which nodes are expected to report a corrupt store from now on. Such a report from any other node counts as a
  failure."
  [{:keys [db] :as test} nodes]
  (record! test)
  (reset! (:corrupt db) nodes))

(defn ignoring
  "Calls f and returns its result. Ignores any exit or logged error of these nodes while f runs."
  [{:keys [db] :as test} nodes f]
  (locking (:monitors db)
    (record! test)
    (let [result (f)]
      (run! FailureMonitor/.skip (map @(:monitors db) nodes))
      result)))

(defn failures
  "Returns the recorded failures, each as [node description]."
  [history]
  (for [{:keys [f node value]} history :when (= :server-failure f)]
    [node value]))

(defn verdict
  "Returns a valid result if there are no failures. Otherwise, returns an invalid result with the number of failures and the
  first few examples."
  [found]
  (if (seq found)
    {:valid? false, :count (count found), :failures (vec (take examples-max found))}
    {:valid? true}))

(defn checker
  "Returns an invalid result if any server has crashed or logged an error."
  [_test history]
  (verdict (failures history)))
