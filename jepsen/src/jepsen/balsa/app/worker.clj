(ns jepsen.balsa.app.worker
  "A test application that processes the records of its partitions. A partition's records are the numbers from 0. One
  fenced transaction appends a record's result and saves the offset. The application's state is an atom with its settings,
  its :client, its :worker, and the :outcomes of the transactions that it has not reported yet."
  (:require [clojure.edn :as edn]
            [jepsen.balsa.app.base :as base])
  (:import (io.balsa.client BalsaClient CallOption Consistency KeyValue Partition PartitionTask PartitionWorker Txn
                            TxnCondition TxnOperation)
           (java.time Duration)
           (java.util.concurrent CompletableFuture)))

(def ^:private record-ms 200)

(defn- offset-key
  "Returns the key that stores the number of the partition's next record."
  ^String [^Partition partition]
  (str "offsets/" (.number partition)))

(defn- saved-offset
  "Reads the number of the partition's next record."
  [^BalsaClient client partition]
  (let [saved (.get client (offset-key partition) (base/options (CallOption/consistency Consistency/LINEARIZABLE)))]
    (or (some-> (.orElse saved nil) KeyValue/.valueText parse-long) 0)))

(defn- commit!
  "Saves a record's result and the next offset. Returns an :ok result with the :commit, as [partition record fence]."
  [^BalsaClient client ^Partition partition record]
  (let [operations [(Txn/append (str "results/" (.number partition) "/") (str [record (.fence partition)]))
                    (Txn/put (offset-key partition) (str (inc record)))]
        txn (.then (Txn/when (make-array TxnCondition 0)) (into-array TxnOperation operations))]
    ;; Pass the token as a number: given the Partition, the client would reject a late write without sending it.
    (.commit client txn (base/options (CallOption/fence (.name partition) (.fence partition))))
    {:type :ok, :commit [(.number partition) record (.fence partition)]}))

(defn- process!
  "Processes one record, and returns the outcome. Like a task that ignores interrupts, it also commits the record if the
  lock was lost meanwhile."
  [client partition record]
  (let [outcome (CompletableFuture.)]
    (base/spawn! (fn []
                   (Thread/sleep (long record-ms))
                   (.complete outcome (base/outcome #(commit! client partition record)))))
    (.join outcome)))

(defn- run-task!
  "Processes the partition's records until the task must stop, or a call fails. A write with an unknown outcome could still
  be applied, so only a task with a new fencing token may read the offset again."
  [state client ^Partition partition]
  (loop [record (saved-offset client partition)]
    (when (.isAlive partition)
      (let [outcome (process! client partition record)]
        (swap! state update :outcomes conj outcome)
        (when (= :ok (:type outcome))
          (recur (inc record)))))))

(defn- join!
  "Creates a client and joins the group, unless the application is already a worker."
  [state]
  (let [{:keys [worker group partitions worker-name ttl-ms]} @state]
    (when-not worker
      (let [client (base/connect @state)
            task (reify PartitionTask (run [_ partition] (base/outcome #(run-task! state client partition))))
            joined (-> (.partitions client group partitions) (.ttl (Duration/ofMillis ttl-ms)) (.join worker-name task))]
        (swap! state assoc :client client :worker joined)))))

(defn- leave!
  "Hands the partitions over, and closes the client."
  [state]
  (let [{:keys [client worker]} @state]
    (some-> worker PartitionWorker/.close)
    (some-> client BalsaClient/.close)
    (swap! state dissoc :client :worker)))

(defn- report!
  "Returns the number of partitions that the worker owns, its acknowledged :commits since the last report, and the number of
  its commits whose fencing token was :rejected."
  [state]
  (let [[{:keys [outcomes worker]}] (swap-vals! state assoc :outcomes [])]
    {:type :ok
     :owned (count (some-> worker PartitionWorker/.owned))
     :commits (vec (keep :commit outcomes))
     :rejected (count (filter #(= :fence_lost (:error %)) outcomes))}))

(defn -main
  "Serves :join and :leave commands from standard input, and responds to each with a report. The argument is an EDN map with
  the settings of the client and the recipe."
  [settings]
  (let [state (atom (assoc (edn/read-string settings) :outcomes []))]
    (base/serve! (fn [command _]
                   (case command
                     :join (join! state)
                     :leave (leave! state))
                   (report! state)))))
