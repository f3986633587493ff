(ns jepsen.balsa.nemesis.operator
  "Routine operator tasks: backup and compaction. The tasks run concurrently with all other faults, and therefore often
  fail."
  (:require [jepsen.balsa.backup :as backup]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random])
  (:import (clojure.lang ExceptionInfo)))

(defn- at-any-node
  "Adds an :await function to the nemesis operation, and returns the operation. That function calls f with a random node's
  URL, and returns {node result} as the operation's :proof. If one of f's requests fails, the operation has no proof."
  [test op f]
  (let [node (random/one-of (:nodes test))]
    (assoc op :value node :await #(try
                                    {node (f (db/url test node))}
                                    (catch ExceptionInfo failure
                                      (when-not (:type (ex-data failure))
                                        (throw failure)))))))

(defn back-up!
  "Writes a key, and takes a backup. Throws an ex-info with :anomaly? if the backup is unreadable or lacks that key."
  [server]
  (let [marker (str "operator/" (history/now))
        _ (kv/put! server marker "")
        saved (try
                (backup/take! server)
                (catch ExceptionInfo failure
                  (throw failure))
                (catch Exception failure
                  (throw (ex-info (str "the backup is unreadable: " failure) {:anomaly? true}))))]
    (when-not (contains? saved marker)
      (throw (ex-info (str "the backup lacks the acknowledged key " marker) {:anomaly? true})))
    :backup-verified))

(defn compact!
  "Enables the store's revision history, writes a key, and compacts the history up to the current revision. Throws an ex-info
  with :anomaly? if the compacted history still begins before that write."
  [server]
  (kv/request! server "PUT" "/v1/history" {:body {:enabled true}})
  (let [{:keys [revision]} (kv/put! server "operator/compaction" "")
        {:keys [oldest]} (kv/request! server "POST" "/v1/history/compact" {:body {:revision "now"}})]
    (when (< oldest revision)
      (throw (ex-info (str "the history begins at " oldest " after a compaction up to " revision) {:anomaly? true})))
    (str "the history begins at " oldest)))

(defmethod nemesis/invoke! :take-backup [test op]
  (at-any-node test op back-up!))

(defmethod nemesis/invoke! :compact-history [test op]
  (at-any-node test op compact!))
