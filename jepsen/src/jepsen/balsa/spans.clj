(ns jepsen.balsa.spans
  "Finds overlapping intervals, of time or of revisions.")

(defn crowds
  "Finds the points at which more than n spans overlap. Each span is [begin end item]. Returns one vector for each point
  found. The vector holds the items of the overlapping spans, in the order in which those spans begin. Two spans do not
  overlap if one ends exactly where the other begins."
  [n spans]
  (->> (sort-by first spans)
       (reductions (fn [on [begin :as span]]
                     (conj (filterv (fn [[_ end]] (< begin end)) on) span))
                   [])
       (filter #(< n (count %)))
       (map #(mapv peek %))))
