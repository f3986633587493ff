(ns jepsen.balsa.txn
  "The transaction workload: optimistic transactions on several lists. The client first reads the lists that it will append
  to. It then commits on the condition that those lists are unchanged, and retries on a conflict. Checked by
  jepsen.balsa.lists."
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
  "Builds the transaction request for the steps. A step is [:r k nil] or [:append k element]. `seen` maps the key of each
  append to that key's last observed :value and :modRevision. If any key in `seen` has changed, the :else branch reads all
  keys in `seen` again."
  [steps seen]
  {:if (for [[k {:keys [modRevision]}] seen] {:key k, :modRevision (or modRevision 0)})
   :then (for [[f k v] steps]
           (case f
             :r {:get {:key k}}
             :append {:put {:key k, :value (append/add (:value (seen k)) v)}}))
   :else (for [k (keys seen)] {:get {:key k}})})

(defn- commit!
  "Runs the steps as a transaction. Returns the steps, in which each read step now holds the list that it read. Returns nil
  if every attempt had a conflict."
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
  "Returns up to steps-max random steps. Each list gets at most one append, because a transaction can write a key only
  once."
  [elements]
  (reduce (fn [steps _]
            (let [k (append/key-after "t" @elements)]
              (conj steps (if (or (zero? (random/below 2)) (some #(= [:append k] (take 2 %)) steps))
                            [:r k nil]
                            [:append k (swap! elements inc)]))))
          [] (range (random/between 1 steps-max))))

(defn- generator
  "Returns a generator of transactions, and occasional non-transactional reads of one list."
  [elements]
  (fn [_test _ctx]
    (if (zero? (random/below 5))
      {:f :read, :value [(append/key-after "t" @elements) nil]}
      {:f :txn, :value (some-steps elements)})))

(defn workload
  "Returns the workload. The final phase reads every list."
  [_opts]
  (let [elements (atom 0)]
    {:client (->TxnClient nil)
     :generator (generator elements)
     :checker (checker/compose {:txn lists/check, :revisions revisions/checker})
     :early-checker lists/check
     :final-generator (delay (for [k (append/all-keys "t" @elements)] {:f :read, :value [k nil]}))}))
