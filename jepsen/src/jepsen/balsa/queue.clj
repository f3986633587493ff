(ns jepsen.balsa.queue
  "The queue workload. Producers append elements, each under a new key that sorts after all existing keys of the queue.
  Consumers read the first key, and delete it if it is still unchanged. Every acknowledged element must either remain in the
  queue or be dequeued exactly once. Elements must be dequeued in key order."
  (:require [clojure.set :as set]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]))

(def ^:private prefix "queue/")
(def ^:private attempts-max 10)

(defn- take!
  "Dequeues the first element. Returns the operation with [key element] as its value, even if the outcome of the delete is
  unknown. Fails if the queue is empty or every attempt has a conflict."
  [server op]
  (loop [attempts attempts-max]
    (let [{:keys [key value modRevision]} (first (:items (kv/page server prefix 1)))
          op (cond-> op key (assoc :value [key (parse-long value)]))
          {:keys [type succeeded revision] :as done}
          (when key
            (client/with-errors op (kv/txn! server {:if [{:key key, :modRevision modRevision}]
                                                    :then [{:delete {:key key}}]})))]
      (cond
        (nil? key) (assoc op :type :fail :error :empty)
        succeeded (assoc op :type :ok :revision revision)
        (not= :ok type) done
        (< 1 attempts) (recur (dec attempts))
        :else (assoc op :type :fail :error :others-were-faster)))))

(defrecord QueueClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {[_ element] :value, :as op}]
    (case (:f op)
      :add (assoc op :type :ok :value [(:key (kv/append! server prefix (str element))) element])
      :take (take! server op)
      :look (assoc op :type :ok :value (mapv (fn [[key element]] [key (parse-long element)])
                                             (sort (kv/scan server prefix)))))))

(defn- repeated
  "Returns the elements that occur more than once in coll."
  [coll]
  (for [[element n] (frequencies coll) :when (< 1 n)] element))

(defn- unexplained
  "Returns the [key element] pairs in `seen` that no add operation explains. Either the element was never added, or its add
  failed, or its add was acknowledged with a different key."
  [adds seen]
  (let [added (into {} (map (fn [{[key element] :value, :keys [type]}] [element [type key]])) adds)]
    (remove (fn [[key element]]
              (let [[type at] (added element)]
                (or (= :info type) (and (= :ok type) (= at key)))))
            seen)))

(defn- judge-look
  "Returns the anomalies in one read of the whole queue: elements that are missing although they cannot have been dequeued
  (:lost), and elements that are present although they were dequeued earlier (:back-again)."
  [adds takes {:keys [index value invoked]}]
  (let [before (fn [ops] (into #{} (comp (filter #(< (:index %) (:index invoked))) (map :value)) ops))
        known (filter #(= :ok (:type %)) takes)
        possible (into #{} (comp (filter #(< (:index (:invoked %)) index)) (map :value)) takes)]
    {:lost (set/difference (before (filter #(= :ok (:type %)) adds)) possible (set value))
     :back-again (set/intersection (before known) (set value))}))

(defn check-queue
  "Checks the dequeued and remaining elements against the elements that were added. A take with an unknown outcome may or may
  not have removed its element."
  [_test history]
  (let [{adds :add, takes :take, looks :look} (group-by :f (history/completions history))
        takes (filter #(or (= :ok (:type %)) (and (= :info (:type %)) (first (:value %)))) takes)
        taken (filter #(= :ok (:type %)) takes)
        looks (filter #(= :ok (:type %)) looks)
        seen (distinct (concat (map :value takes) (mapcat :value looks)))
        judged (map #(judge-look adds takes %) looks)
        in-order (map :value (sort-by :revision taken))
        wrong {:taken-twice (repeated (map :value taken))
               :at-two-keys (repeated (map second seen))
               :never-added (unexplained adds seen)
               :out-of-order (filter (fn [[[a] [b]]] (neg? (compare b a))) (partition 2 1 in-order))
               :lost (distinct (mapcat :lost judged))
               :back-again (distinct (mapcat :back-again judged))}
        wrong (into {} (for [[what found] wrong :when (seq found)] [what (vec (take 3 found))]))]
    (merge {:valid? (cond (seq wrong) false (and (seq taken) (seq looks)) true :else :unknown)
            :added (count (filter #(= :ok (:type %)) adds))
            :taken (count taken)
            :left (count (:value (last looks)))}
           wrong)))

(defn- generator
  "Returns a generator of adds, takes and occasional reads of the whole queue. Each added element is unique, and takes are
  slightly less frequent than adds."
  [elements]
  (fn [_test _ctx]
    (case (int (random/below 20))
      0 {:f :look, :value nil}
      (1 2 3 4 5 6 7 8 9) {:f :take, :value nil}
      {:f :add, :value [nil (swap! elements inc)]})))

(defn workload
  "Returns the workload. The final phase reads the whole queue several times: the number of reads equals the number of
  servers."
  [{:keys [nodes]}]
  {:client (->QueueClient nil)
   :generator (generator (atom 0))
   :checker (checker/compose {:queue check-queue, :revisions revisions/checker})
   :final-generator (for [_ nodes] {:f :look, :value nil})})
