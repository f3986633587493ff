(ns jepsen.balsa.bank
  "The bank workload: transfers money between accounts. Each account is stored in one key, starts with a balance of zero, and
  has an overdraft limit. In every atomic read of all accounts, the balances must sum to zero, and no account may be
  overdrawn beyond its limit."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]))

(def ^:private accounts (mapv #(str "bank/" %) (range 8)))
(def ^:private credit 100)
(def ^:private attempts-max 8)

(defn transfer!
  "Transfers money if the source account stays within its overdraft limit. The transaction succeeds only if the source
  account has not changed since the account was read. After a conflict, tries again, up to attempts-max attempts in total.
  Returns :ok, :not-enough-money, or :others-were-faster if every attempt had a conflict."
  [server {:keys [from to amount]}]
  (loop [attempts attempts-max]
    (let [{:keys [found mod-revision]} (kv/get server from)]
      (cond
        (< (+ credit (parse-long (or found "0"))) amount) :not-enough-money
        (:succeeded (kv/txn! server {:if [{:key from, :modRevision (or mod-revision 0)}]
                                     :then [{:incr {:key from, :by (- amount)}} {:incr {:key to, :by amount}}]}))
        :ok
        (< 1 attempts) (recur (dec attempts))
        :else :others-were-faster))))

(defn completed
  "Completes an operation with an outcome such as that of transfer!."
  [op outcome]
  (if (= :ok outcome)
    (assoc op :type :ok)
    (assoc op :type :fail :error outcome)))

(defn seen
  "Completes a read with the balances of these items."
  [op {:keys [revision items]}]
  (assoc op :type :ok
         :revision revision
         :value (into (sorted-map) (map (juxt :key (comp parse-long :value))) items)))

(defrecord BankClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {:keys [f value] :as op}]
    (case f
      :transfer (completed op (transfer! server value))
      :read (let [{:keys [revision results]} (kv/txn! server {:then (for [account accounts] {:get {:key account}})})]
              (seen op {:revision revision, :items (remove nil? results)}))
      :read-page (seen op (kv/page server "bank/" 1000)))))

(defn- whole?
  "Returns whether the balances sum to zero and all are within the overdraft limit."
  [balances]
  (and (every? #(<= (- credit) %) (vals balances))
       (zero? (reduce + (vals balances)))))

(defn check-bank
  "Checks that every read of the accounts has valid balances (see whole?), and that reads at the same revision are equal. If
  there is no anomaly but no read found an account, the result is :unknown."
  [_test history]
  (let [reads (filter #(and (#{:read :read-page} (:f %)) (= :ok (:type %))) (history/completions history))
        show #(dissoc % :invoked :calls)
        wrong (remove (comp whole? :value) reads)
        differing (for [[_ reads] (group-by :revision (filter :revision reads))
                        :when (not (apply = (map :value reads)))]
                    reads)]
    (cond-> {:valid? (cond (or (seq wrong) (seq differing)) false (some (comp seq :value) reads) true :else :unknown)
             :reads (count reads)
             :states (count (distinct (map :value reads)))}
      (seq wrong) (assoc :wrong-reads (count wrong), :first-wrong (show (first wrong)))
      (seq differing) (assoc :differing-at-one-revision (mapv show (take 2 (first differing)))))))

(defn- generator
  "Generates transfers, and reads of all accounts. Each read uses either a transaction or a listing."
  [_test _ctx]
  (case (int (random/below 4))
    0 {:f :read, :value nil}
    1 {:f :read-page, :value nil}
    (let [[from to] (random/shuffled accounts)]
      {:f :transfer, :value {:from from, :to to, :amount (random/between 1 20)}})))

(defn workload
  "Returns the workload. The final phase reads all accounts with a transaction and with a listing, and performs this pair of
  reads as many times as there are servers."
  [{:keys [nodes]}]
  {:client (->BankClient nil)
   :generator generator
   :checker (checker/compose {:bank check-bank, :revisions revisions/checker})
   :early-checker check-bank
   :final-generator (for [_ nodes, f [:read :read-page]] {:f f, :value nil})})
