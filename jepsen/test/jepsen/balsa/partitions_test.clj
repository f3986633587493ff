(ns jepsen.balsa.partitions-test
  "Tests the checker of the partitions workload on small histories."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.partitions :as partitions]))

(def ^:private handed-over [[0 5] [1 5] [2 9]])

(defn- final-read
  "Returns a final read of a partition."
  [number results]
  [:ok :read number {:final? true, :results results}])

(defn- verdict
  "Checks these operations together with correct reads of all partitions but 0. Returns the verdict, or the anomalies."
  [ops]
  (let [result (partitions/check-partitions {} (apply in-turn (concat ops (map #(final-read % handed-over) (range 1 8)))))]
    (or (:valid? result) (set (keys (dissoc result :valid? :records :owners))))))

(deftest verdicts
  (are [expected ops] (= expected (verdict ops))
    true [[:ok :work nil {:commits [[0 1 5]]}] (final-read 0 handed-over)]
    :unknown [(final-read 0 [[0 5] [1 5]])]
    :unknown [[:ok :read 0 {:results handed-over}] [:fail :read 0 {:final? true}]]
    #{:repeated} [(final-read 0 [[0 5] [1 5] [1 9]])]
    #{:skipped} [(final-read 0 [[0 5] [2 9]])]
    #{:skipped} [(final-read 0 [[1 5] [2 9]])]
    #{:late-writes} [(final-read 0 [[0 9] [1 5]])]
    #{:lost} [[:ok :work nil {:commits [[0 2 5]]}] (final-read 0 handed-over)]
    #{:uneven} [[:ok :work {:workers 3} {:reached? false}] (final-read 0 handed-over)]
    #{:hangs} [[:info :work nil {:error :silent}] (final-read 0 handed-over)]))

(deftest even-shares
  (are [expected shares] (= expected (partitions/even-shares? 3 shares))
    true {"a" 3, "b" 3, "c" 2}
    false {"a" 4, "b" 2, "c" 2}
    false {"a" 3, "b" 2, "c" 2}
    false {"a" 4, "b" 4}
    false {}))
