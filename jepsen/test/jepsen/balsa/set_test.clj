(ns jepsen.balsa.set-test
  "Tests the set checker on small histories."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.set :as set]))

(defn- history
  "Builds a history of sequential operations, each given as [f value type]."
  [ops]
  (map-indexed #(assoc %2 :index %1)
               (mapcat (fn [[f value type]]
                         (let [value (if (= :read f) [0 value] value)]
                           [{:process 1, :type :invoke, :f f, :value value}
                            {:process 1, :type type, :f f, :value value}]))
                       ops)))

(deftest verdicts
  (are [valid? ops] (= valid? (:valid? (set/check-set {} (history ops))))
    true [[:add 1 :ok] [:read [1] :ok]]
    true [[:add 1 :ok] [:create 2 :ok] [:read [1 2] :ok]]
    true [[:add 1 :info] [:read [1] :ok]]
    true [[:add 1 :info] [:read [] :ok]]
    true [[:add 1 :fail] [:read [] :ok]]
    true [[:read [] :ok] [:add 1 :ok] [:read [1] :ok]]
    :unknown [[:add 1 :ok]]
    :unknown [[:add 1 :ok] [:read nil :fail]]
    :unknown [[:read [] :ok] [:add 1 :ok]]
    false [[:add 1 :ok] [:read [] :ok]]
    false [[:create 1 :ok] [:read [] :ok]]
    false [[:add 1 :ok] [:read [] :ok] [:read [1] :ok]]
    false [[:add 1 :fail] [:read [1] :ok]]
    false [[:read [7] :ok]]
    false [[:add 1 :ok] [:read [1 1] :ok]]
    ;; Element 777 belongs to another set, which was never read.
    :unknown [[:add 1 :ok] [:add 777 :ok] [:read [1] :ok]]))

(deftest a-backup-must-succeed-and-be-current
  (let [backup (fn [type] [type :read [0 []] {:backup? true}])]
    (is (= :unknown (:valid? (set/check-backups {} (in-turn [:ok :read [0 []]] (backup :fail))))))
    (is (true? (:valid? (set/check-backups {} (in-turn (backup :ok))))))
    (is (= 1 (:wrong-backups (set/check-set {} (in-turn [:ok :add 1] (backup :ok) [:ok :read [0 []]])))))))
