(ns jepsen.balsa.long-fork
  "The long-fork workload. Keys form small groups. Each key is written once, in a separate request, while other clients read
  whole groups. For any two reads of a group, the writes seen by one read must be a subset of the writes seen by the other.
  Otherwise, the two reads have observed writes in opposite orders."
  (:require [clojure.set :as set]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]))

(def ^:private group-size 5)

(defn- prefix
  "Returns the key prefix of a group."
  [group]
  (str "fork/" group "/"))

(defn- seen
  "Takes the items of a read, and returns the set of their keys. Each key is represented by its number within the group."
  [items]
  (into (sorted-set) (map (comp parse-long :value)) items))

(defrecord LongForkClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {[group member] :value, :as op}]
    (case (:f op)
      :write (do (kv/put! server (str (prefix group) member) (str member))
                 (assoc op :type :ok))
      :read (let [{:keys [results]} (kv/txn! server {:then (for [member (range group-size)]
                                                             {:get {:key (str (prefix group) member)}})})]
              (assoc op :type :ok :value [group (seen (remove nil? results))]))
      :read-page (assoc op :type :ok :value [group (seen (:items (kv/page server (prefix group) 1000)))]))))

(defn- fork
  "Takes the reads of one group, and returns a pair of conflicting reads, or nil. Two reads conflict if each saw a write that
  the other missed."
  [reads]
  (let [members (comp second :value)]
    (first (remove (fn [[fewer more]] (set/subset? (members fewer) (members more)))
                   (partition 2 1 (sort-by (comp count members) reads))))))

(defn- late
  "Returns the stale reads. A read is stale if it began after a write to its group was acknowledged, but missed that write."
  [writes reads]
  (let [acknowledged (update-vals (group-by (comp first :value) writes) #(map (juxt (comp second :value) :index) %))]
    (for [{[group members] :value, :keys [invoked], :as read} reads
          :when (some (fn [[member index]] (and (< index (:index invoked)) (not (contains? members member))))
                      (acknowledged group))]
      read)))

(defn check-long-fork
  "Checks the reads of each group against each other, and against earlier writes. Without anomalies, the result is :unknown
  unless a read saw a partly written group."
  [_test history]
  (let [{:keys [write read read-page]} (group-by :f (filter #(= :ok (:type %)) (history/completions history)))
        reads (concat read read-page)
        show #(dissoc % :invoked :calls)
        forks (keep fork (vals (group-by (comp first :value) reads)))
        late (late write reads)
        partly (count (filter #(< 0 (count (second (:value %))) group-size) reads))]
    (cond-> {:valid? (cond (or (seq forks) (seq late)) false (pos? partly) true :else :unknown)
             :reads (count reads)
             :amid-the-writes partly}
      (seq forks) (assoc :fork (mapv show (first forks)))
      (seq late) (assoc :late (show (first late))))))

(defn- generator
  "Returns a generator that writes the keys in sequence, and reads the groups that are currently being written."
  [writes]
  (fn [_test _ctx]
    (let [group (fn [n] (quot n group-size))]
      (case (int (random/below 3))
        0 (let [n (dec (swap! writes inc))] {:f :write, :value [(group n) (mod n group-size)]})
        1 {:f :read, :value [(group (max 0 (- @writes (random/below group-size)))) nil]}
        2 {:f :read-page, :value [(group (max 0 (- @writes (random/below group-size)))) nil]}))))

(defn workload
  "Returns the workload. The final phase reads each of the last 20 groups as many times as there are servers."
  [{:keys [nodes]}]
  (let [writes (atom 0)]
    {:client (->LongForkClient nil)
     :generator (generator writes)
     :checker (checker/compose {:long-fork check-long-fork, :revisions revisions/checker})
     :early-checker check-long-fork
     :final-generator (delay (for [group (take-last 20 (range (inc (quot @writes group-size)))), _ nodes]
                               {:f :read, :value [group nil]}))}))
