(ns jepsen.balsa.net-test
  "Tests that each partition shape cuts the links that its name implies."
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.random :as random]))

(defn- reaches
  "Returns how many nodes can communicate with the given node in both directions, including that node itself."
  [nodes cuts node]
  (count (remove #(or (cuts [node %]) (cuts [% node])) nodes)))

(deftest shapes
  (doseq [size [3 5], seed (range 200)
          :let [nodes (mapv #(str "n" (inc %)) (range size))
                [shape cuts] (random/with-seed seed (net/partition-of {:nodes nodes} "n1"))
                degrees (map #(reaches nodes cuts %) nodes)
                majority (inc (quot size 2))]]
    (testing (str shape " of " size ": " cuts)
      (is (seq cuts))
      (is (not-any? (fn [[from to]] (= from to)) cuts))
      (case shape
        :leader-alone (is (= 1 (reaches nodes cuts "n1")))
        :one-alone (is (= 1 (count (filter #{1} degrees))))
        :one-way (is (not-any? (fn [[from to]] (cuts [to from])) cuts))
        :halves (is (= majority (apply max degrees)))
        :bridge (is (some #{size} degrees))
        :ring (is (every? #{majority} degrees))))))
