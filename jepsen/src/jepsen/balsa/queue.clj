(ns jepsen.balsa.queue
  "A queue out of keys: who adds has the store make a new key behind all others, who takes deletes the first one, provided
  that nobody else has. What was acknowledged comes out once, in the order of the keys."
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
  "Takes the first element: the operation with its [key element], also where nobody knows whether it was taken."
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
  "What is in coll more than once."
  [coll]
  (for [[element n] (frequencies coll) :when (< 1 n)] element))

(defn- unexplained
  "What somebody saw and nobody can have added: elements that were refused, or are at another key than was acknowledged."
  [adds seen]
  (let [added (into {} (map (fn [{[key element] :value, :keys [type]}] [element [type key]])) adds)]
    (remove (fn [[key element]]
              (let [[type at] (added element)]
                (or (= :info type) (and (= :ok type) (= at key)))))
            seen)))

(defn- judge-look
  "What is wrong with one look at the whole queue: elements that are gone though nobody can have taken them, and some that
  are there though they were taken before."
  [adds takes {:keys [index value invoked]}]
  (let [before (fn [ops] (into #{} (comp (filter #(< (:index %) (:index invoked))) (map :value)) ops))
        known (filter #(= :ok (:type %)) takes)
        possible (into #{} (comp (filter #(< (:index (:invoked %)) index)) (map :value)) takes)]
    {:lost (set/difference (before (filter #(= :ok (:type %)) adds)) possible (set value))
     :back-again (set/intersection (before known) (set value))}))

(defn check-queue
  "Holds what was taken, and what is left, to what was added. A take that nobody knows the end of may have taken its element
  or not."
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
  "Elements, each once, nearly as many takers, and now and then a look at what is there."
  [elements]
  (fn [_test _ctx]
    (case (int (random/below 20))
      0 {:f :look, :value nil}
      (1 2 3 4 5 6 7 8 9) {:f :take, :value nil}
      {:f :add, :value [nil (swap! elements inc)]})))

(defn workload
  "At the end each server is asked what is left."
  [{:keys [nodes]}]
  {:client (->QueueClient nil)
   :generator (generator (atom 0))
   :checker (checker/compose {:queue check-queue, :revisions revisions/checker})
   :final-generator (for [_ nodes] {:f :look, :value nil})})
