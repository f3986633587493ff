(ns jepsen.balsa.revisions
  "Checks that the store's revision is monotonic across all kinds of calls: if call A completed before call B was sent, B's
  revision must be at least as high as A's. If B changed the store, B's revision must be strictly higher. Stale reads, and
  responses that report only a key's revision, are exempt. Workloads with multi-key operations use this checker, because
  jepsen.balsa.linearizable handles only single keys."
  (:require [jepsen.balsa.history :as history]))

(defn- changed?
  "Returns whether the call certainly changed the store."
  [{:keys [f conflict deleted succeeded then else]}]
  (case f
    (:put :append) (not conflict)
    :delete (pos? (or deleted 0))
    :txn (boolean (some (some-fn :put :incr) (if succeeded then else)))
    false))

(defn check-calls
  "Checks that the revision is monotonic, considering only calls that report the store's current revision. Returns a checker
  result, which is :unknown if there are no such calls."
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
  "Checks that the store's revision is monotonic across the calls of a history."
  [_test history]
  (check-calls (history/calls history)))
