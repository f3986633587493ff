(ns jepsen.balsa.spans
  "Finds overlapping intervals, of time or of revisions.")

(defn crowds
  "Given spans [begin end item], returns the items of each group of more than n spans that overlap at one point, ordered by
  begin. A span that ends where another begins does not overlap it."
  [n spans]
  (->> (sort-by first spans)
       (reductions (fn [on [begin :as span]]
                     (conj (filterv (fn [[_ end]] (< begin end)) on) span))
                   [])
       (filter #(< n (count %)))
       (map #(mapv peek %))))
