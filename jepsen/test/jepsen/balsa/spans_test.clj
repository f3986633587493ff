(ns jepsen.balsa.spans-test
  "Tests the detection of overlapping spans."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.spans :as spans]))

(deftest more-than-two-at-once
  (are [crowds ends] (= crowds (spans/crowds 2 (map (fn [[what [begin end]]] [begin end what]) ends)))
    [] {}
    [] {:a [1 9], :b [2 4], :c [4 6], :d [6 7]}
    [[:a :b :c]] {:a [1 9], :c [3 6], :b [2 4], :d [6 7]}
    ;; A zero-length span overlaps the spans that contain its start.
    [[:a :b :c]] {:a [1 9], :b [2 4], :c [3 3], :d [5 6]}
    [[:a :b :c] [:a :b :c :d]] {:a [1 9], :b [2 9], :c [3 9], :d [4 9]}))
