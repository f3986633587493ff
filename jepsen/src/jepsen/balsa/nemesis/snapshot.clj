(ns jepsen.balsa.nemesis.snapshot
  "A fault that forces a snapshot: a follower stays down until the leader has compacted the entries that the follower lacks."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.stream :as stream]))

(def ^:private timeout-ms 120000)

(defn- within-timeout
  "Polls (f) until it returns a truthy value, and returns that value. Returns nil on timeout instead of throwing, because a
  concurrent fault can cause the timeout."
  [f]
  (let [deadline (+ (System/currentTimeMillis) timeout-ms)]
    (loop []
      (or (f)
          (when (< (System/currentTimeMillis) deadline)
            (Thread/sleep 200)
            (recur))))))

(defn- await-compaction
  "Waits until the leader has compacted its log beyond the current last entry, or until the wait times out. Always returns
  nil (no proof), because compaction alone does not show that a snapshot was installed."
  [test]
  (when-let [end (within-timeout #(:lastLogIndex (db/leader-status test)))]
    (within-timeout #(< (inc end) (:firstLogIndex (db/leader-status test) 0))))
  nil)

(defn- installed-snapshot?
  "Returns whether the node's metrics show that it has installed a snapshot since it started."
  [test node]
  (some #(re-matches #"balsa_snapshots_installed_seconds_count [1-9].*" %)
        (stream/lines (str (db/url test node) "/metrics") {} {:ms 10000, :lines-max Long/MAX_VALUE})))

(defmethod nemesis/invoke! :leave-behind [{:keys [nodes] :as test} op]
  (if-let [leader (and (every? #(db/alive? test %) nodes) (db/leader test))]
    (let [node (random/one-of (remove #{leader} nodes))]
      (db/kill! test node)
      (swap! (get-in test [:db :away]) assoc :behind [node])
      (assoc op :value node :await #(await-compaction test)))
    (assoc op :value :refused)))

(defmethod nemesis/invoke! :catch-up [test op]
  (if-let [[node] (:behind @(get-in test [:db :away]))]
    (do (db/start! test node)
        (swap! (get-in test [:db :away]) dissoc :behind)
        (assoc op :value node :await (fn [] (within-timeout #(when (installed-snapshot? test node)
                                                               {node :installed-snapshot})))))
    op))
