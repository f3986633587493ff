(ns jepsen.balsa.recipes.partitions
  "The workload for the Java client's partitions. Workers (see jepsen.balsa.app.worker) commit the records of their
  partitions, while they leave, join, and are paused, disconnected and killed. Each record must be committed exactly once."
  (:require [clojure.edn :as edn]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.program :as program]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.recipes.faults :as faults]
            [jepsen.balsa.recipes.host :as host])
  (:import (java.lang AutoCloseable)))

(def ^:private partitions 8)
(def ^:private settings {:group "orders", :partitions partitions, :ttl-ms 3000})
(def ^:private workers-max 3)
(def ^:private poll-ms 200)

(def ^:private isolation-ms
  "The longest time for which a worker is paused or disconnected. Its locks do not expire while the cluster is unavailable."
  20000)

(def ^:private settle-ms
  "How long the shares may take to become even in the final phases. This time is long enough for a watch to abandon an
  unresponsive connection."
  75000)

(def ^:private scheduled-faults
  "The faults to inject into the workers, in order; see jepsen.balsa.recipes.faults."
  [[:owning :pause] [:owning :leave] [:owning :kill] [:owning :cut] [:owning :drop]])

(defn- shares
  "Returns a map from the name of each worker that holds locks to their number."
  [server]
  (frequencies (map :value (:items (kv/request! server "GET" (str "/v1/locks?timeout=" kv/*timeout-ms* "ms") {})))))

(defn- await-shares!
  "Polls the shares until they satisfy done?, or the time has elapsed. Returns the last :shares, and whether they were
  :reached?. The shares are nil if that request failed."
  [server time-ms done?]
  (let [end (+ (System/currentTimeMillis) time-ms)]
    (loop []
      (let [found (:shares (client/with-errors nil {:shares (shares server)}))
            reached? (boolean (and found (done? found)))]
        (if (or reached? (< end (System/currentTimeMillis)))
          {:shares found, :reached? reached?}
          (do (Thread/sleep (long poll-ms))
              (recur)))))))

(defn even-shares?
  "Returns whether this number of workers own all partitions, in shares that differ by at most one."
  [workers shares]
  (let [sizes (vals shares)]
    (and (= workers (count sizes))
         (= partitions (reduce + sizes))
         (<= (- (apply max sizes) (apply min sizes)) 1))))

(defn- ask!
  "Sends :join or :leave to the worker, and returns its report. A worker that has already joined only reports."
  [host command]
  (program/ask! (host/program! host) [command]))

(defn- disturb!
  "Injects a fault into a worker. A paused or disconnected worker stays so until others own all partitions, and have had the
  time to commit records. Returns the worker's report, with :reached? if its partitions have moved."
  [{:keys [server] :as host} worker-name kind]
  (let [replaced? #(and (not (contains? % worker-name)) (= partitions (reduce + (vals %))))
        replace! #(let [outcome (await-shares! server isolation-ms replaced?)]
                    (Thread/sleep 1000)
                    outcome)]
    (case kind
      :kill (do (host/kill! host) {:reached? true})
      :leave (merge (ask! host :leave) (await-shares! server isolation-ms replaced?))
      (let [outcome (host/isolated host kind replace!)]
        (Thread/sleep 1000)
        (merge (ask! host :join) outcome)))))

(defn- work!
  "Collects the worker's report, and injects the operation's fault if the worker owns a partition. Without a fault, the
  operation fails if the worker has committed nothing since its last report."
  [host worker-name {{[_ kind] :fault} :value, :as op}]
  (let [{:keys [owned commits] :as report} (ask! host :join)]
    (cond
      (and kind (pos? owned)) (let [after (disturb! host worker-name kind)]
                                (merge op report after {:commits (into commits (:commits after))}))
      (seq commits) (merge op report)
      :else (merge op report {:type :fail, :error :idle}))))

(defn- results
  "Reads a partition's results in the order of their commits, each as [record fence]."
  [server partition]
  (mapv (comp edn/read-string val) (sort-by key (kv/scan server (str "results/" partition "/")))))

(defrecord PartitionsClient [schedule workers worker-name host]
  client/Client
  (open! [client test node]
    (let [worker-name (str "worker" (swap! workers inc))]
      (assoc client
             :worker-name worker-name
             :host (host/open! test node "jepsen.balsa.app.worker" (assoc settings :worker-name worker-name)))))

  (invoke! [_ _test {:keys [f value] :as op}]
    (cond
      (= :read f) (assoc op :type :ok :results (results (:server host) value))
      (:command value) (merge op (ask! host (:command value)))
      (:workers value) (merge op {:type :ok} (await-shares! (:server host) settle-ms #(even-shares? (:workers value) %)))
      :else (faults/with-next schedule op #(work! host worker-name %))))

  AutoCloseable
  (close [_]
    (host/close! host)))

(defn effective?
  "Returns whether the operation's fault had its intended effect. After a pause, a late commit must have been rejected."
  [{:keys [reached? rejected], {[_ kind] :fault} :value}]
  (and reached? (or (not= :pause kind) (pos? rejected))))

(defn check-partitions
  "Checks that each partition's results are its records from 0 in order, each once, and that their fencing tokens never
  decrease. The final reads must contain every acknowledged commit. Without faults, the shares must become even. Without
  anomalies, the result is :unknown unless every partition has results under at least two fencing tokens, and every final
  read has succeeded."
  [_test history]
  (let [done (history/completions history)
        reads (filter #(= :read (:f %)) done)
        stored (reduce #(update %1 (:value %2) (partial max-key count) (:results %2)) {} reads)
        final (into {} (for [{:keys [final? value results]} reads :when (and final? results)] [value (set results)]))
        steps (fn [wrong?] (for [[number results] stored
                                 [a b] (partition 2 1 (cons [-1 0] results))
                                 :when (wrong? a b)]
                             {:partition number, :result b, :after a}))
        owners (for [results (vals stored)] (count (distinct (map second results))))]
    (checker/verdict
     (and (= partitions (count (filter #(< 1 %) owners))) (not-any? #(and (:final? %) (not (:results %))) reads))
     {:records (reduce + (map count (vals stored))), :owners (reduce + owners)}
     {:repeated (steps (fn [[a] [b]] (<= b a)))
      :skipped (steps (fn [[a] [b]] (< (inc a) b)))
      :late-writes (steps (fn [[_ a] [_ b]] (< b a)))
      :lost (for [[number & result :as commit] (mapcat :commits done)
                  :when (and (final number) (not ((final number) (vec result))))]
              commit)
      :uneven (filter #(and (:workers (:value %)) (false? (:reached? %))) done)
      :hangs (filter #(= :silent (:error %)) done)})))

(defn- generator
  "Generates requests for a worker's report and, less often, reads of one partition's results."
  [_test _ctx]
  (if (zero? (random/below 4))
    {:f :read, :value (random/below partitions)}
    {:f :work, :value nil}))

(defn- final-phases
  "Returns the final phases, which run on a healthy cluster. The shares must become even with all workers, after all but one
  have left, and after those have joined again. Then all leave, and every partition's results are read."
  [workers]
  (let [commands (fn [active] (for [i (range workers)] {:f :work, :value {:command (if (< i active) :join :leave)}}))]
    (concat (mapcat (fn [active] [(commands active) [{:f :work, :value {:workers active}}]]) [workers 1 workers])
            [(commands 0) (for [number (range partitions)] {:f :read, :value number})])))

(defn workload
  "Returns the workload. The number of workers is limited, because each is a separate process."
  [{:keys [concurrency rate] :as opts}]
  (let [workers (min workers-max concurrency)
        check (checker/compose {:partitions check-partitions, :client-faults (faults/checker scheduled-faults effective?)})]
    {:client (->PartitionsClient (faults/schedule (faults/possible opts scheduled-faults) effective?) (atom 0) nil nil)
     :concurrency workers
     :more-time (:more-time opts faults/more-time-s)
     :rate (min 10 rate)
     :generator generator
     :enough check
     :early-checker check
     :checker check
     :final-phases (final-phases workers)}))
