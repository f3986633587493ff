(ns jepsen.balsa.recipes.cache
  "The workload for the Java client's CachedPrefix. Each write atomically changes a few keys and updates the manifest, a key
  that lists all other keys with their values. A view is a snapshot of the cache. Regardless of which writes succeeded, the
  keys in a view must match the manifest in the same view."
  (:require [clojure.string :as str]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.program :as program]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.recipes.faults :as faults]
            [jepsen.balsa.recipes.host :as host])
  (:import (java.lang AutoCloseable)))

(def ^:private clients-max 3)
(def ^:private key-count 16)

(def ^:private catch-up-ms
  "How long each cache may take, in the final phase, to catch up with the newest write. This time is long enough for a watch
  to abandon an unresponsive connection."
  75000)

(def ^:private scheduled-faults
  "The faults to inject into the applications, in order; see jepsen.balsa.recipes.faults. During [:compacting :drop], the
  servers discard the changes that the cache has not received, so the cache must reload all keys."
  [[:compacting :drop] [:following :pause] [:waiting :interrupt] [:following :drop] [:waiting :close] [:following :kill]])

(defn- compact!
  "Forces a compaction of the servers' watch history by writing more data than that history can hold."
  [server]
  (let [value (str/join (repeat 100000 "x"))]
    (dotimes [_ 15]
      (kv/request! server "PUT" "/v1/kv/filler" {:body value}))))

(defn- miss-writes!
  "Waits one second, and returns whether another client's write was acknowledged meanwhile."
  [newest]
  (let [before @newest]
    (Thread/sleep 1000)
    (< before @newest)))

(defn- read!
  "Injects the operation's fault, if any, and returns the operation with the cache's :views (snapshots). Normally waits a
  limited time for the cache to reach the newest acknowledged write. For a [:waiting …] fault, waits instead for a revision
  that the cache will never reach, so that the application is still waiting when the fault is injected."
  [host newest {{[stage kind] :fault, :keys [last?]} :value, :as op}]
  (let [ask! #(merge op (program/ask! (host/program! host) [:read %]))
        catch-up! #(ask! {:revision @newest, :wait-ms %})]
    (cond
      (= :waiting stage) (ask! {:revision Long/MAX_VALUE, :fault kind, :after-ms 20})
      (= :kill kind) (let [done (catch-up! 0)]
                       (host/kill! host)
                       done)
      kind (let [{:keys [type views] :as before} (catch-up! 0)]
             (if (= :ok type)
               (let [missed (host/isolated host kind #(client/with-errors nil
                                                        (let [missed? (miss-writes! newest)]
                                                          (when (= :compacting stage)
                                                            (compact! (:server host)))
                                                          missed?)))]
                 (-> (catch-up! 10000) (assoc :missed? (true? missed)) (update :views #(into views %))))
               before))
      :else (catch-up! (if last? catch-up-ms 500)))))

(defn- write!
  "Tells the application to write, and returns the completed operation. Keeps the highest acknowledged revision in the atom
  `newest`."
  [host newest {:keys [value] :as op}]
  (let [done (merge op (program/ask! (host/program! host) [:write (update value :fault second)]))]
    (swap! newest max (:revision done 0))
    done))

(defrecord CacheClient [schedule newest host]
  client/Client
  (open! [client test node]
    (assoc client :host (host/open! test node "jepsen.balsa.app.cacher" {})))

  (invoke! [_ _test {:keys [f value] :as op}]
    (case f
      :write (write! host newest op)
      :read (if (or (:last? value) (zero? @newest))
              (read! host newest op)
              (faults/with-next schedule op #(read! host newest %)))))

  AutoCloseable
  (close [_]
    (host/close! host)))

(defn effective?
  "Returns whether the operation's fault had its intended effect."
  [{:keys [type error reached missed?], {[stage kind] :fault} :value}]
  (cond
    (= :writing stage) (= :interrupted error)
    (= :interrupt kind) (= :interrupted reached)
    (= :close kind) (false? reached)
    (= :kill kind) (= :ok type)
    :else (and missed? (true? reached))))

(defn- phantom?
  "Returns whether a view (cache snapshot) shows an impossible write. A write is impossible if it was never sent, if it
  failed, or if its acknowledged revision differs from the view's revision."
  [writes-by-id {:keys [manifest revision]}]
  (let [write (writes-by-id (:id manifest))]
    (and manifest
         (not= :info (:type write))
         (not= revision (:revision write)))))

(defn check-cache
  "Checks the views (cache snapshots). Every view must equal a current or past state of the store. A cache's revision must
  never decrease, and the cache must include all writes up to its reported revision. Every cache must catch up in the final
  phase, and no application may hang. Without anomalies, the result is :unknown unless the caches showed at least two
  different states."
  [_test history]
  (let [done (history/completions history)
        {writes :write, reads :read} (group-by :f done)
        reads (filter #(= :ok (:type %)) reads)
        views (mapcat :views reads)
        writes-by-id (into {} (map (juxt (comp :id :value) identity)) writes)
        written (into (sorted-set) (keep :revision) (concat writes views))
        lacks-write-up-to? (fn [limit view] (seq (subseq written > (:revision view) <= limit)))
        states (count (distinct (map :revision views)))]
    (checker/verdict
     (< 1 states)
     {:views (count views), :states states}
     {:inconsistent (remove #(= (:items %) (:items (:manifest %) {})) views)
      :phantom (filter #(phantom? writes-by-id %) views)
      :went-back (for [{:keys [views]} reads
                       [a b] (partition 2 1 views)
                       :when (some #(< (% b) (% a)) [:revision :claimed])]
                   [a b])
      :behind-its-revision (filter #(lacks-write-up-to? (:claimed %) %) views)
      :behind-after-await (filter #(and (true? (:reached %)) (< (:revision (peek (:views %))) (:awaited %))) reads)
      :never-caught-up (filter #(and (:last? (:value %)) (not (:reached %))) reads)
      :hangs (filter #(= :silent (:error %)) done)})))

(defn- generator
  "Returns a generator of reads and writes. Each write sets two keys and deletes two others. Some writes are interrupted."
  []
  (let [ids (atom 0)]
    (fn [_test _ctx]
      (if (zero? (random/below 2))
        {:f :read, :value nil}
        (let [[a b c d] (random/shuffled (range key-count))]
          {:f :write
           :value (cond-> {:id (swap! ids inc), :puts [a b], :deletes [c d]}
                    (zero? (random/below 8)) (assoc :fault [:writing :interrupt] :after-ms (random/below 10)))})))))

(defn workload
  "Returns the workload. In the final phase, every cache must catch up with the newest write."
  [{:keys [concurrency rate] :as opts}]
  (let [clients (min clients-max concurrency)
        check (checker/compose {:cache check-cache, :client-faults (faults/checker scheduled-faults effective?)})]
    {:client (->CacheClient (faults/schedule (faults/possible opts scheduled-faults) effective?) (atom 0) nil)
     :concurrency clients
     :more-time (:more-time opts faults/more-time-s)
     :rate (min 60 rate)
     :server-args ["--watch-mb" "1"]
     :generator (generator)
     :enough check
     :early-checker check
     :checker check
     :final-generator (repeat clients {:f :read, :value {:last? true}})}))
