(ns jepsen.balsa.controls-test
  "Tests that each control has an applicable patch, a known workload and known faults."
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.balsa.controls :as controls]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.tests :as tests]))

(deftest controls-are-whole
  (doseq [[bug workload nemesis options] controls/controls]
    (testing bug
      (is (or (:unpatched? options) (seq (controls/patches bug))))
      (is (tests/workloads workload))
      (is (every? nemesis/faults nemesis)))))

(deftest every-patch-still-applies
  (doseq [[bug _ _ options] controls/controls
          :when (not (:unpatched? options))
          :let [directory (str "target/patched/" (random-uuid))]
          patch (controls/patches bug)]
    (is (string? (#'controls/patch! directory patch)) bug)))

(deftest a-control-must-fail-for-its-own-reason
  (let [results {:valid? false, :workload {:valid? false, :lock {:valid? false, :hangs [{}]}}}]
    (is (controls/caught? nil results))
    (is (controls/caught? {:anomalies [:blocked :hangs]} results))
    (is (not (controls/caught? {:anomalies [:never-back]} results)))
    (is (not (controls/caught? {:found-by :crashes} results)))
    (is (controls/caught? {:found-by :crashes} {:crashes {:valid? false}}))
    (is (not (controls/caught? nil {:valid? false, :workload {:valid? true}, :liveness {:valid? false}})))
    (is (not (controls/caught? nil {:valid? :unknown})))))

(deftest each-recipe-has-a-control-on-each-route
  (let [covered (set (for [[_ workload _ options] controls/controls] [workload (:via options "direct")]))]
    (doseq [[workload _ {:keys [via]}] tests/recipe-matrix]
      (is (contains? covered [workload via])))))
