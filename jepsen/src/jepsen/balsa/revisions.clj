(ns jepsen.balsa.revisions
  "Whether the store's revision only went on, whatever was asked for: no answer shows an older one than was known before the
  question, and what changed something shows a newer one. For workloads with transactions, whose keys are not independent."
  (:require [jepsen.balsa.history :as history]))

(defn- changed?
  "Whether the call surely changed something."
  [{:keys [f conflict deleted succeeded then else]}]
  (case f
    (:put :append) (not conflict)
    :delete (pos? (or deleted 0))
    :txn (boolean (some (some-fn :put :incr) (if succeeded then else)))
    false))

(defn check-calls
  "Judges the calls that report the store's current revision."
  [calls]
  (let [answered (filter #(and (= :ok (:type %)) (:revision %) (not (:key-revision? %)) (not= "stale" (:asked %))) calls)
        newest (fn [a b] (if (and a (<= (:revision b) (:revision a))) a b))]
    (loop [asked (sort-by :start answered), done (sort-by :end answered), known nil]
      (if-let [{:keys [start revision] :as call} (first asked)]
        (let [[before done] (split-with #(< (:end %) start) done)
              known (reduce newest known before)]
          (if (and known ((if (changed? call) <= <) revision (:revision known)))
            {:valid? false, :known known, :afterwards call}
            (recur (rest asked) done known)))
        {:valid? (if (seq answered) true :unknown), :calls (count answered)}))))

(defn checker
  "Judges every call of a history."
  [_test history]
  (check-calls (history/calls history)))
