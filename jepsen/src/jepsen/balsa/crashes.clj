(ns jepsen.balsa.crashes
  "Fails a run if a server logged an error or a stack trace, or if a server exited without an injected fault. A server halts
  if an invariant is violated. Clients cannot distinguish that halt from an injected kill, so a separate check is needed."
  (:require [jepsen.balsa.history :as history])
  (:import (io.balsa.testkit FailureMonitor)))

(def ^:private examples-max 10)

(defn record!
  "Adds to the history the failures that occurred since the previous call: unexpected server exits, and errors in the
  servers' logs."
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
  "Calls f and returns its result. If one of these nodes exits or logs an error while f runs, no failure is recorded."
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
