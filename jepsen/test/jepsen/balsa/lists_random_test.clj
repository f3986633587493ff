(ns jepsen.balsa.lists-random-test
  "Compares the list checker with a brute-force search on random histories of transactions, half of which are corrupted."
  (:require [clojure.test :refer [deftest is]]
            [jepsen.balsa.lists :as lists]
            [jepsen.balsa.random :as random]))

(def ^:private rounds 2000)
(def ^:private all-keys ["x" "y"])

(defn- perform
  "Applies a transaction. Returns the resulting lists, and the transaction's steps with the results of their reads filled
  in."
  [store steps]
  (reduce (fn [[store done] [f k v]]
            (if (= :append f)
              [(update store k (fnil conj []) v) (conj done [f k v])]
              [store (conj done [f k (store k [])])]))
          [store []] steps))

(defn- explained?
  "Returns whether some order of the transactions that respects real time produces their reads. Tries every order. A
  transaction with an unknown outcome may take effect at any time after its start, or never."
  [txns store]
  (let [answered (filter #(= :ok (:type %)) txns)
        first-end (reduce min Long/MAX_VALUE (map :end answered))]
    (or (empty? answered)
        (boolean
         (some (fn [{:keys [type steps] :as txn}]
                 (let [[next-store done] (perform store steps)]
                   (and (or (= :info type) (= done steps))
                        (explained? (remove #{txn} txns) next-store))))
               (filter #(<= (:start %) first-end) txns))))))

(defn- random-steps
  "Returns up to three random steps for transaction number n, without read results."
  [n]
  (vec (for [i (range (random/between 1 3)), :let [k (random/one-of all-keys)]]
         (if (zero? (random/below 2)) [:r k nil] [:append k (+ (* 10 n) i)]))))

(defn- random-txns
  "Returns transactions that take effect in sequence. Some transactions have no response, and such a transaction may have no
  effect. The last transaction reads all lists."
  [size]
  (loop [n 1, store {}, txns []]
    (let [time (* 10 n)
          txn {:type :ok, :start (- time (random/below 25)), :end (+ time (random/below 25))}
          steps (random-steps n)
          [next-store done] (perform store steps)]
      (if (< size n)
        (conj txns {:type :ok, :start 1000, :end 1001, :steps (second (perform store (for [k all-keys] [:r k nil])))})
        (case (int (random/below 8))
          0 (recur (inc n) store (conj txns (assoc txn :type :info, :steps steps)))
          1 (recur (inc n) next-store (conj txns (assoc txn :type :info, :steps steps)))
          (recur (inc n) next-store (conj txns (assoc txn :steps done))))))))

(defn- damaged
  "Corrupts one random transaction, and returns all transactions. Either a list that the transaction read is truncated, or
  its end time is set to its start time. If the chosen transaction has an unknown outcome, nothing changes."
  [txns]
  (let [i (random/below (count txns))
        {:keys [steps type] :as txn} (nth txns i)
        j (random/below (count steps))
        [f _ list] (nth steps j)]
    (assoc txns i (cond
                    (= :info type) txn
                    (and (= :r f) (seq list)) (assoc-in txn [:steps j 2] (subvec list 0 (random/below (count list))))
                    :else (assoc txn :end (:start txn))))))

(defn- history
  "Converts the transactions to a history. If a transaction starts exactly when another ends, they count as concurrent."
  [txns]
  (let [records (mapcat (fn [process {:keys [type start end steps]}]
                          [[start 0 process {:type :invoke}] [end 1 process {:type type, :value steps}]])
                        (range) txns)]
    (vec (map-indexed (fn [i [_ _ process op]]
                        (merge {:index i, :process process, :f :txn} op))
                      (sort-by (partial take 3) (fn [a b] (compare (vec a) (vec b))) records)))))

(deftest the-checker-agrees-with-trying-every-order
  (let [seed (or (some-> (System/getProperty "balsa.seed") parse-long) 1)]
    (println (str "lists: the-checker-agrees-with-trying-every-order: -Dbalsa.seed=" seed))
    (random/with-seed seed
      (let [verdicts (for [round (range rounds)]
                       (let [txns (random-txns (random/between 2 5))
                             txns (if (even? round) (damaged txns) txns)
                             expected (explained? txns {})]
                         (is (= expected (not (false? (:valid? (lists/check {} (history txns)))))) (pr-str txns))
                         expected))
            explained (count (filter true? verdicts))]
        (println explained "of" rounds "were explained")
        (is (< (quot rounds 2) explained (* 19 (quot rounds 20))))))))
