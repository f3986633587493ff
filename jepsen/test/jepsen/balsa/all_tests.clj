(ns jepsen.balsa.all-tests
  "Maven's entry point for the Clojure tests. Runs the test namespaces of one tier: default, extended or full."
  (:require [clojure.java.io :as io]
            [clojure.string :as string]
            [clojure.test :as test]))

(def ^:private default-tier
  "The test namespaces of the default tier, which cover the core checkers. The other namespaces are omitted because they take
  several times as long to load."
  '#{jepsen.balsa.bank-test jepsen.balsa.linearizable-test jepsen.balsa.lock-test})

(defn- test-namespaces
  "Returns the namespaces of the test files in this file's directory."
  []
  (for [file (sort (.list (.getParentFile (io/file (io/resource "jepsen/balsa/all_tests.clj")))))
        :when (string/ends-with? file "_test.clj")]
    (symbol (str "jepsen.balsa." (-> file (string/replace ".clj" "") (string/replace "_" "-"))))))

(defn -main
  "Runs one test tier: default, extended or full. Exits with 1 unless every test passed."
  [tier]
  (let [selected (case tier
                   "default" (sort default-tier)
                   "extended" (remove default-tier (test-namespaces))
                   "full" (test-namespaces))
        _ (apply require selected)
        {:keys [test fail error]} (apply test/run-tests selected)]
    (shutdown-agents)
    (System/exit (if (and (pos? test) (zero? (+ fail error))) 0 1))))
