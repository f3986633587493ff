(ns jepsen.balsa.histories
  "Builds small histories from a shorthand, for the checker tests.")

(defn history
  "Builds a history from records [process type f value], in chronological order. An optional fifth element is a map of
  additional fields."
  [& records]
  (vec (map-indexed (fn [i [process type f value more]]
                      (merge {:index i, :time i, :process process, :type type, :f f, :value value} more))
                    records)))

(defn in-turn
  "Builds a history of sequential operations, each given as [type f value]."
  [& ops]
  (apply history (mapcat (fn [[type f value more]] [[0 :invoke f value] [0 type f value more]]) ops)))

(defn together
  "Builds a history of concurrent operations, each given as [type f value]. All begin before any of them ends."
  [& ops]
  (apply history (concat (map-indexed (fn [i [_ f value]] [i :invoke f value]) ops)
                         (map-indexed (fn [i [type f value more]] [i type f value more]) ops))))
