(ns jepsen.balsa.txn
  "Transactions on several lists, as users write them: read, then write under the condition that nobody else has, and begin
  again if somebody has. Judged by jepsen.balsa.lists."
  (:require [jepsen.balsa.append :as append]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.lists :as lists]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]))

(def ^:private steps-max 4)
(def ^:private attempts-max 8)

(defn- transaction
  "The steps as one request. Lists that grow must be as they were read: by key, their text as :value and :modRevision. If one
  is not, all of them are read again."
  [steps seen]
  {:if (for [[k {:keys [modRevision]}] seen] {:key k, :modRevision (or modRevision 0)})
   :then (for [[f k v] steps]
           (case f
             :r {:get {:key k}}
             :append {:put {:key k, :value (append/add (:value (seen k)) v)}}))
   :else (for [k (keys seen)] {:get {:key k}})})

(defn- commit!
  "Does the steps; returns them with what was read, or nil when others were always faster."
  [server steps]
  (let [written (distinct (for [[f k] steps :when (= :append f)] k))
        found (fn [k] (let [{:keys [found mod-revision]} (kv/get server k)]
                        [k {:value found, :modRevision mod-revision}]))]
    (loop [seen (into {} (map found) written), attempts attempts-max]
      (let [{:keys [succeeded results]} (kv/txn! server (transaction steps seen))]
        (cond
          succeeded (mapv (fn [[f k v] {:keys [value]}]
                            [f k (if (= :r f) (append/elements value) v)])
                          steps results)
          (< 1 attempts) (recur (zipmap (keys seen) results) (dec attempts)))))))

(defrecord TxnClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {:keys [f value] :as op}]
    (case f
      :read (let [[k] value]
              (assoc op :type :ok :value [k (append/elements (:found (kv/get server k)))]))
      :txn (if-let [done (commit! server value)]
             (assoc op :type :ok :value done)
             (assoc op :type :fail :error :others-were-faster)))))

(defn- some-steps
  "Up to steps-max of them; each list grows once at most, as a transaction writes a key once."
  [elements]
  (reduce (fn [steps _]
            (let [k (append/key-after "t" @elements)]
              (conj steps (if (or (zero? (random/below 2)) (some #(= [:append k] (take 2 %)) steps))
                            [:r k nil]
                            [:append k (swap! elements inc)]))))
          [] (range (random/between 1 steps-max))))

(defn- generator
  "Transactions, and now and then a read of one list that is none."
  [elements]
  (fn [_test _ctx]
    (if (zero? (random/below 5))
      {:f :read, :value [(append/key-after "t" @elements) nil]}
      {:f :txn, :value (some-steps elements)})))

(defn workload
  "At the end each list is read."
  [_opts]
  (let [elements (atom 0)]
    {:client (->TxnClient nil)
     :generator (generator elements)
     :checker (checker/compose {:txn lists/check, :revisions revisions/checker})
     :early-checker lists/check
     :final-generator (delay (for [k (append/all-keys "t" @elements)] {:f :read, :value [k nil]}))}))
